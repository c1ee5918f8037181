import { holdProcess, Project } from '../../base/index.ts';
import { printError } from '../../launch/index.ts';

export const NOT_RUNNING = 'Ottla is not running for this project.';

/** The action of a command on the project of the working directory. `run` resolves to the exit code. */
export const onProject =
  <Options>(
    run: (project: Project | undefined, options: Options) => Promise<number>,
    deletesData?: (options: Options) => boolean,
  ) =>
  async (options: Options): Promise<void> => {
    // As after `| head`.
    process.stdout.on('error', () => process.exit());
    try {
      const project = await Project.nearest(process.cwd(), process.env, deletesData?.(options));
      process.exitCode = await holdProcess(run(project, options));
    } catch (error) {
      printError(error as Error);
      process.exitCode = 1;
    }
  };

export const say = (...lines: string[]): void => void process.stdout.write(`${lines.join('\n')}\n`);
