/**
 * The name of a subject or a connector as a part of a URL's path. Undefined for a name that would lead to another resource, such as the
 * config of the whole registry.
 */
export const asPathPart = (name: string): string | undefined =>
  /^\.{0,2}$/.test(name) ? undefined : encodeURIComponent(Buffer.from(name).toString());
