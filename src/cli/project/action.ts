import { resolve } from 'node:path';
import type { Command } from 'commander';
import { holdProcess, sleep, systemClock } from '../../base/index.ts';
import { allProjects, nearestProject, projectAt, WATCH_MS, type Project } from '../../project/index.ts';
import { printError } from '../../process/index.ts';

export const NOT_RUNNING = 'Ottla is not running for this project.';

/** The action of a command on the project of its argument, or else of the working directory. `run` resolves to the exit code. */
export const onProject = <Options>(
  command: Command,
  run: (project: Project | undefined, options: Options) => Promise<number>,
  deletesData?: (options: Options) => boolean,
): Command =>
  command
    .argument('[folder]', 'a project as `ottla status --all` lists it (default: the project of the working directory)')
    .action(async (folder: string | undefined, options: Options) => {
      // As after `| head`.
      process.stdout.on('error', () => process.exit());
      const find = (): Promise<Project | undefined> =>
        folder === undefined ? nearestProject('.', process.env, deletesData?.(options)) : namedProject(resolve(folder));
      // A broker whose state folder was deleted writes its record again.
      const findLater = (): Promise<Project | undefined> => holdProcess(sleep(systemClock, 2 * WATCH_MS)).then(find);
      try {
        const isAboutAll = command.getOptionValue('all') === true && allProjects(process.env).length > 0;
        const project = (await find()) ?? (isAboutAll ? undefined : await findLater());
        if (folder !== undefined && project === undefined)
          throw new Error(`no broker was started in ${resolve(folder)}; \`ottla status --all\` lists the projects`);
        process.exitCode = await holdProcess(run(project, options));
      } catch (error) {
        printError(error as Error);
        process.exitCode = 1;
      }
    });

/** The folder may no longer exist. */
async function namedProject(folder: string): Promise<Project | undefined> {
  const project = await projectAt(folder, process.env);
  return project?.read() && project;
}

export const say = (...lines: string[]): void => void process.stdout.write(`${lines.join('\n')}\n`);
