/** An error of the REST API, with Confluent's code and message. The first three digits of the code are the HTTP status. */
export class RegistryError extends Error {
  override name = 'RegistryError';
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/** Errors that several requests can return. */
export const errors = {
  subjectNotFound: (subject: string) => new RegistryError(40401, `Subject '${subject}' not found.`),
  versionNotFound: (version: number) => new RegistryError(40402, `Version ${version} not found.`),
  schemaNotFound: (id?: number | string) =>
    new RegistryError(40403, id === undefined ? 'Schema not found' : `Schema ${id} not found`),
  invalidSchema: (message: string) => new RegistryError(42201, message),
  schemaTooComplex: (reason: string) => new RegistryError(42201, `The schema is too complex: ${reason}`),
  schemaTooLarge: (reason: string) => new RegistryError(42209, `The schema is too large: ${reason}`),
  stopping: () => new RegistryError(503, 'The schema registry is stopping'),
  invalidVersion: (version: string) =>
    new RegistryError(
      42202,
      `The specified version '${version}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
    ),
  notPermitted: (message: string) => new RegistryError(42205, message),
  referenceExists: (subject: string, version: number) =>
    new RegistryError(
      42206,
      `One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=${subject},version=${version}}.`,
    ),
  associationExists: (subject: string) =>
    new RegistryError(40904, `An association already exists for subject '${subject}'`),
  associationFrozen: ({ associationType, subject }: { readonly associationType: string; readonly subject: string }) =>
    new RegistryError(40908, `The association of type  '${associationType}' is frozen for subject '${subject}'`),
  associationNotFound: (resource: string) => new RegistryError(40410, `Association for '${resource}' not found.`),
  noActiveVersion: (subject: string) =>
    new RegistryError(40907, `No active (non-deleted) version exists for subject '${subject}'`),
  invalidAssociation: (property: string, detail: string) =>
    new RegistryError(
      42212,
      `The association specified an invalid value for property: '${property}', detail: ${detail}`,
    ),
  invalidSubject: (subject: string) => new RegistryError(42208, `The specified subject '${subject}' is not a valid.`),
};

/** The error for the client; undefined if the cause is a fault of the registry. */
export function asRegistryError(error: unknown): RegistryError | undefined {
  if (error instanceof RegistryError) return error;
  if (!(Error.isError(error) && error.name === 'RangeError')) return undefined;
  // Parsers and comparisons are recursive: some thousand definitions that refer to each other in a chain exceed the stack.
  if (error.message.includes('call stack'))
    return errors.invalidSchema('Invalid schema: its definitions are nested too deeply');
  return error.message === 'Invalid string length' ? errors.schemaTooLarge('it cannot be printed') : undefined;
}
