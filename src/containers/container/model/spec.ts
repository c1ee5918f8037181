/** What a container is given, by a service of a compose file or by a request of the Docker API. */
import type { ContainerDescription } from '../../image/index.ts';
import type { Trace } from './calls.ts';

export interface PublishedPort {
  /** In the container. */
  readonly target: number;
  /** On the host; 0 for any free one. */
  readonly port: number;
  readonly host: string | undefined;
}

export type Mount = { readonly path: string } | { readonly volume: string } | { readonly content: string | Buffer };

export interface ContainerSpec extends ContainerDescription {
  readonly name: string;
  /** Whether its image is built from a Dockerfile, and so has files that Ottla does not know. */
  readonly isBuilt?: boolean;
  readonly hostname: string | undefined;
  /** The names under which other containers reach it. */
  readonly aliases: readonly string[];
  readonly networkMode: string | undefined;
  readonly ports: readonly PublishedPort[];
  /** By paths in the container. */
  readonly mounts: ReadonlyMap<string, Mount>;
  /** The entry point and the command; empty if the image's own apply. */
  readonly program: readonly string[];
  readonly hasEntryPoint: boolean;
  readonly workingFolder: string | undefined;
  readonly healthCheck: readonly string[] | undefined;
  /** The variables that its definition uses, but that have no value. */
  readonly unset?: readonly string[];
  /** That of its main command. */
  readonly trace?: Trace | undefined;
  /** Whether a mounted path of this machine may be read. Undefined if all may. */
  readonly mayRead?: ((path: string) => boolean) | undefined;
}

export const namesOfHost = ({ aliases, hostname }: ContainerSpec): string[] => [
  ...aliases,
  ...(hostname ? [hostname] : []),
];
