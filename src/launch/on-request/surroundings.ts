import { parse } from 'node:path';

/** What a process of its own would inherit from the test. */
export interface SurroundingsOfTest {
  /** Each as `NAME=value`. */
  readonly variables: readonly string[];
  /** The working directory; by default the one in which this process started. */
  readonly folder?: string | undefined;
}

/**
 * The variables that the system, Node or a broker reads. Others must not count, because pytest changes one for each test. Only
 * `config.providers` can read them.
 */
const HAS_EFFECT =
  /^((NODE|UV|SSL|OPENSSL|LD|DYLD|LC|AWS|KAFKA|OTTLA|SCHEMA_REGISTRY)_|(PATH|TZ|LANG|CLUSTER_ID|RUN_BY_OTTLA|\w+_PROXY)=)/i;

/** The variables and the working directory of this process, which all its brokers share. */
export class Surroundings {
  readonly #firstFolder = process.cwd();
  /** Those of the first request, because a script that starts Ottla can change the variables of the process. */
  #variables: string | undefined;
  /** Undefined while no broker runs. */
  #folder: string | undefined;

  /** Changes to the working directory of the test. Returns false if this process cannot have its surroundings. */
  enter({ variables, folder = this.#firstFolder }: SurroundingsOfTest): boolean {
    const effective = JSON.stringify(variables.filter((each) => HAS_EFFECT.test(each)).sort());
    this.#variables ??= effective;
    if (effective !== this.#variables || folder !== (this.#folder ?? folder)) return false;
    try {
      process.chdir(folder);
    } catch {
      return false;
    }
    this.#folder = folder;
    return true;
  }

  /** Call it after the last broker. Windows cannot delete the working directory of a process. */
  leave(): void {
    this.#folder = undefined;
    process.chdir(parse(process.execPath).root);
  }
}
