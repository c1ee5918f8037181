/** Runs the script of a container in just-bash: in memory, without a network and without a process. */
import { posix } from 'node:path';
import {
  Bash,
  defineCommand,
  type CommandName,
  type ExecResult,
  type InMemoryFs,
  type ResolvedCommandContext,
} from 'just-bash/browser';
import { shellWord } from '../../../base/index.ts';
import { programName, SHELL, UNKNOWN, WRAPPER, type Live, type Outcome, type Programs } from '../model/calls.ts';
import { workingFolderOf } from '../model/mounts.ts';
import type { ContainerSpec } from '../model/spec.ts';
import { isExact } from './arithmetic.ts';
import { CallSites, type Site } from './call-sites.ts';
import { containerFiles } from './container-files.ts';
import { BUILT_IN, formsOfCall, refusalOf, UTILITIES } from './forms.ts';
import { withSockets } from './sockets.ts';
import type { Script } from './syntax.ts';
import { readsInput, runUtility, xargsCommands } from './utilities.ts';

export { containerFiles };

/** What a program gets from its caller. */
interface Process {
  readonly cwd: string;
  readonly env: Record<string, string>;
  /** One character for each byte. */
  readonly stdin: () => string;
}

const MAX_CALLS = 10_000;
/** No time passes in a sleep, so a `while` that has so many does not end. */
const MAX_SLEEPS = { run: 200, rehearsal: 20 };
const MAX_SHELLS = 50;
const LIMITS = { maxCommandCount: 1_000_000, maxLoopIterations: 100_000, maxCallDepth: 200, maxStringLength: 2 ** 26 };
const PATH = '/usr/local/bin:/usr/bin:/bin:/opt/bitnami/kafka/bin';
const WRAPPER_ARGUMENT = /^(-|\d+(\.\d+)?[smh]?$|(KILL|TERM)$|\w+:\/\/|\w+=)/;
const HEALTH_PAGE = /^\/?$|health|ready|live|status|ping/i;
/** UTF-8 that was read as Latin-1, as just-bash does in `read`. */
const UNDECODED = /[\xc2-\xc5\xce-\xd1][\x80-\xbf]|[\xe0-\xf4][\x80-\xbf]{2}/;
const GARBLED = 'has letters outside ASCII that have passed through `read` or an array';
const NO_SERVICE = 'needs the answer of a service that Ottla does not run';
const NO_REPLY = 'needs a reply from /dev/tcp that Ottla does not know';
const TOO_LARGE = 'calculates with what is no number, or has more than 15 digits';
/** Utilities that can change more than their output shows. */
const WRITES = /^(sed|awk|sort|find|cp|mv|rm|tee|mkdir|touch)$/;
const SUCCESS: ExecResult = { stdout: '', stderr: '', exitCode: 0 };

/**
 * `__sites` has the call sites of the running functions. The empty first word makes just-bash split the name of a command. A function
 * gets the `$?` of its caller, and the last `return` makes `set -e` see its status.
 */
const PRELUDE = `__call() { local __status=$? __sites="\${__sites-} $1"; shift
  if /bin/__is_built_in "$@"; then __return "$__status" && :; \${__none-} "$@" && :; else /bin/__program "$@" && :; fi
  return; }
__return() { return "$1"; }
__without_errexit() { local __status=$?; set +e; return "$__status"; }
__begin_job() { __options=$SHELLOPTS; set +e; }
__restore_errexit() { case $__options in *errexit*) set -e ;; esac; }
__end_job() { __jobs[\${__job:-0} + 1]=$?; __job=$((\${__job:-0} + 1)); __restore_errexit; }
wait() { local __id __ended=0; for __id in "$@"; do __ended=\${__jobs[$__id]:-127}; done; return "$__ended"; }
__exec() { __call "$@"; exit; }`;
/** A job whose server goes on has the status `server`, for which `wait` does not return. */
const LIVE_PRELUDE = `${PRELUDE}
__begin_job() { __options=$SHELLOPTS; set +e; /bin/__job_begins; }
__end_job() { local __ended=$?; /bin/__job_ends || __ended=server
  __job=$((\${__job:-0} + 1)); __jobs[$__job]=$__ended; __restore_errexit; }
wait() { local __id __ended=0; if [ $# = 0 ]; then case "\${__jobs[*]-}" in *server*) __ended=server ;; esac; fi
  for __id in "$@"; do __ended=\${__jobs[$__id]:-127}; if [ $__ended = server ]; then break; fi; done
  if [ $__ended = server ]; then /bin/__program sleep infinity; fi; return "$__ended"; }`;
const LOGGING_PRELUDE = `${LIVE_PRELUDE}
echo() { builtin echo "$@" | /bin/__log; }
printf() { builtin printf "$@" | /bin/__log; }`;
const MS_PER_UNIT: Readonly<Record<string, number>> = { m: 60_000, h: 3_600_000, d: 86_400_000 };
/** The longest delay of a timer. */
const MAX_SLEEP_MS = 2 ** 31 - 1;
const TIMED_OUT = 124;

export const interpret = (service: ContainerSpec, words: readonly string[], programs: Programs): Promise<Outcome> =>
  new Container(service, programs).run(words);

class Container {
  readonly #service: ContainerSpec;
  readonly #programs: Programs;
  readonly #files: InMemoryFs;
  readonly #live: Live | undefined;
  readonly #sites: CallSites;
  readonly #end = new AbortController();
  /** Ends the running programs. */
  #signal: AbortSignal;
  /** Whether each of the open background jobs has started a server. */
  readonly #jobs: boolean[] = [];
  readonly #skipped = new Set<string>();
  readonly #scripts = new Set<string>();
  /** The site of the latest call, after those that have led to it. */
  #stack: readonly Site[] = [];
  #isStrict = false;
  #outcome: Pick<Outcome, 'status' | 'refusal'> | undefined;
  /** The first statement that a rehearsal has run although its form is refused. */
  #doubt: Outcome['refusal'];
  /** Whether files that Ottla lacks are looked for, or only edited. */
  #ignoresFiles = false;
  #line = '';
  #lastLine: string | undefined;
  #calls = 0;
  #sleeps = 0;
  #shells = 0;

  constructor(service: ContainerSpec, programs: Programs) {
    this.#service = service;
    this.#programs = programs;
    const live = (this.#live = programs.live);
    this.#sites = new CallSites(live?.print !== undefined);
    this.#signal = live === undefined ? this.#end.signal : AbortSignal.any([this.#end.signal, live.signal]);
    const onUnknown = (path: string): void => {
      if (!this.#ignoresFiles) this.#unknown('file', `needs ${path}, which is not mounted`);
    };
    const files = live?.files ?? containerFiles(service, { onUnknown });
    this.#files = withSockets(files, programs, () => this.#unknown('file', NO_REPLY).stdout);
  }

  async run(words: readonly string[]): Promise<Outcome> {
    const { environment, hostname, name } = this.#service;
    const env = { PATH, HOSTNAME: hostname ?? name, ...environment };
    this.#line = words.join(' ');
    const { exitCode, stdout, stderr } = await this.#start(words, {
      cwd: workingFolderOf(this.#service),
      env,
      stdin: () => this.#live?.input.toString('latin1') ?? '',
    });
    // An error of the shell itself, such as an unset variable, can come before the next call.
    const ending =
      /^bash: (.*)\n$/m.exec(stderr.slice(stderr.lastIndexOf('\n', stderr.length - 2) + 1))?.[1] ??
      (this.#lastLine && `its last call was ${this.#lastLine}`);
    const skipped = [...this.#skipped];
    const scripts = [...this.#scripts];
    return { status: exitCode, ending, ...this.#outcome, skipped, scripts, stdout, stderr };
  }

  #stop(status: Outcome['status'], reason?: string, line = this.#stack.at(-1)?.line ?? this.#line): ExecResult {
    this.#outcome ??= { status, refusal: reason === undefined ? undefined : { line, reason } };
    this.#end.abort();
    return SUCCESS;
  }

  /** For a program that keeps a container running. */
  #stay(): ExecResult {
    return this.#stop(this.#live === undefined ? 0 : 'endless');
  }

  #logged(result: ExecResult): ExecResult {
    if (this.#live?.print === undefined || this.#stack.some(({ output }) => output)) return result;
    if (!this.#signal.aborted) this.#live.print(result);
    return { ...result, stdout: '', stderr: '' };
  }

  /** @param inLoops whether the earlier commands of a running loop count */
  #hasChangeAhead(inLoops: boolean): boolean {
    return this.#stack.some((site) =>
      site.body
        .slice((inLoops ? site.loop : undefined) ?? site.body.indexOf(site))
        .some((each) => each !== site && this.#sites.mayChange(each)),
    );
  }

  /** Stops the script if it uses an unknown result, and refuses the script if a change of a cluster can follow. */
  #unknown(what: 'output' | 'result' | 'file', reason: string): ExecResult {
    if (this.#live !== undefined) return this.#stop(undefined, reason);
    const site = this.#stack.at(-1);
    const isStatusUsed = this.#isStrict || this.#stack.findLast(({ status }) => status !== 'caller')?.status === true;
    const isUsed = what === 'file' || this.#stack.some(({ output }) => output) || (what === 'result' && isStatusUsed);
    const { wait, endsWait } = this.#stack.findLast((each) => each.wait !== undefined) ?? {};
    if (isUsed && endsWait === true) this.#endWait(wait);
    if (what === 'result' || (isUsed && wait?.isOver !== true)) this.#skipped.add(site?.line ?? this.#line);
    if (isUsed && wait?.isOver !== true && !this.#programs.isRehearsal) {
      // A redirection has no site of its own, and can feed the latest one.
      const hasChange = what === 'file' && (site === undefined || this.#sites.mayChange(site));
      this.#stop(undefined, hasChange || this.#hasChangeAhead(true) ? reason : undefined);
    }
    return { ...SUCCESS, stdout: UNKNOWN };
  }

  #endWait(wait: Site['wait']): void {
    if (wait?.sites.some((each) => this.#sites.mayChange(each)) === false) wait.isOver = true;
  }

  /** A program of just-bash does not use up its input, so only the sole command of a function or script may inherit one. */
  #take(bytes: string): Buffer {
    const isShared = this.#stack
      .slice(this.#stack.findLastIndex(({ hasInput }) => hasInput) + 1)
      .some((site) => site.loop !== undefined || site.body.some((each) => each !== site && each.hasInput !== true));
    if (bytes !== '' && isShared && !this.#programs.isRehearsal)
      this.#stop(undefined, 'shares its standard input with `read`, a loop or another program, which Ottla cannot run');
    return Buffer.from(bytes, 'latin1');
  }

  async #read(path: string, cwd: string): Promise<string | undefined> {
    const whole = posix.resolve(cwd, path);
    this.#ignoresFiles = true;
    const info = await this.#files.stat(whole).catch(() => undefined);
    this.#ignoresFiles = false;
    return info?.isFile === true ? this.#files.readFile(whole) : undefined;
  }

  /** Starts a program that is not built into the interpreter. */
  async #start([path = '', ...args]: readonly string[], process: Process): Promise<ExecResult> {
    const name = programName(path);
    if (/^(which|type|hash)$/.test(name) || (name === 'command' && args[0] === '-v'))
      return this.#find(args.at(-1) ?? '');
    if (isUtility(path)) return this.#shell([path, ...args].map(shellWord).join(' '), [], process);
    if (SHELL.test(name)) return this.#startShell(args, process);
    if (WRAPPER.test(name)) return this.#startWrapped(name, args, process);
    if (name === 'xargs') return this.#xargs(args, process);
    if (name === 'trap') return this.#trap(args);
    if (name === 'hostname' && args.length === 0) return { ...SUCCESS, stdout: `${process.env['HOSTNAME']}\n` };
    if (name === 'sleep') return args[0]?.startsWith('inf') === true ? this.#stay() : this.#sleep(args[0]);
    const folders = path.includes('/') ? [''] : (process.env['PATH'] ?? PATH).split(':');
    for (const file of folders.map((folder) => posix.join(folder, path))) {
      const text = await this.#read(file, process.cwd);
      if (!text || text.includes(UNKNOWN) || text.includes('\0') || /^#!(?!.*\b(ba|a|da)?sh\b)/.test(text)) continue;
      // A script can add to a start script of the image, which is then known only in part.
      if (!text.startsWith('#!') && file.includes('/docker/') && !this.#service.mounts.has(file)) continue;
      return this.#startShell([...(/^#!.*sh\b(.*)/.exec(text)?.[1]?.match(/\S+/g) ?? []), file, ...args], process);
    }
    return this.#call(name, path, args, process);
  }

  /** Runs a program of the image. */
  async #call(name: string, path: string, args: readonly string[], process: Process): Promise<ExecResult> {
    const writesRecords = /^(kafka-console-producer|rpk .*\bproduce)\b/.test([name, ...args].join(' '));
    const input = (): Buffer => this.#take(process.stdin());
    const passed = [...args, writesRecords ? input().toString() : ''].join();
    if (!this.#programs.isRehearsal && UNDECODED.test(passed)) this.#stop(undefined, GARBLED);
    if (!this.#programs.isRehearsal && hasRoundedNumber(args.join(' '))) this.#stop(undefined, TOO_LARGE);
    if (this.#signal.aborted) return SUCCESS;
    const isDropped = this.#live !== undefined && !this.#stack.some(({ output }) => output);
    const answer = await this.#programs.run({
      name,
      path,
      args,
      environment: process.env,
      input,
      doubt: this.#doubt,
      signal: this.#signal,
      print: isDropped ? this.#live?.print : undefined,
      read: (file) => this.#read(file, process.cwd),
    });
    if (answer === undefined) return this.#unknown('result', `needs the result of ${name}, which Ottla cannot run`);
    if (answer.isServer === true && this.#jobs.fill(true).length === 0) return this.#stay();
    const { status, stderr = '' } = answer;
    const stdout =
      answer.stdout ??
      (isDropped ? '' : undefined) ??
      this.#unknown('output', `needs the output of ${name}, which Ottla does not know`).stdout;
    return { stdout, stderr, exitCode: status };
  }

  async #sleep(time = ''): Promise<ExecResult> {
    if (this.#live !== undefined) {
      // A job runs before the commands that follow it.
      if (this.#jobs.includes(false)) return this.#stop(undefined, 'waits in a background job, which Ottla cannot run');
      this.#calls = 0;
      await this.#live.sleep(durationMs(time), this.#signal, this.#stack.at(-1)?.mayRepeat === true);
      return SUCCESS;
    }
    const { isRehearsal } = this.#programs;
    // A rehearsal has no cluster, which the loop may wait for.
    if (isRehearsal) this.#endWait(this.#stack.findLast((each) => each.wait !== undefined)?.wait);
    if (this.#stack.some(({ mayRepeat }) => mayRepeat)) this.#sleeps++;
    if (this.#sleeps <= MAX_SLEEPS[isRehearsal ? 'rehearsal' : 'run']) return SUCCESS;
    return this.#stop(
      'endless',
      this.#hasChangeAhead(false) ? 'waits for something that does not happen here' : undefined,
    );
  }

  #find(name: string): ExecResult {
    const isKnown =
      isUtility(name) || this.#sites.functions.has(name) || /^(kafka-.*|rpk|nc|cub)$/.test(programName(name));
    return isKnown
      ? { ...SUCCESS, stdout: `${name}\n` }
      : this.#unknown('result', `asks whether the image has ${name}`);
  }

  async #startShell(args: readonly string[], process: Process): Promise<ExecResult> {
    const count = args.findIndex((word, at) => !/^[-+]/.test(word) && !/^[-+]\w*o$/.test(args[at - 1] ?? ''));
    const flags = args.slice(0, count < 0 ? undefined : count);
    const [first = '', ...rest] = args.slice(flags.length);
    const options = flags
      .map((word) => word.replace(/^--.*|(?<=^-\w*)[clsixv]/g, ''))
      .filter((word) => word.length > 1);
    const start = options.length === 0 ? '' : `set ${options.join(' ')}; `;
    if (flags.some((word) => /^-\w*c/.test(word))) return this.#shell(start + first, rest, process);
    if (count < 0) return this.#unknown('file', 'reads a script from its standard input, which Ottla does not run');
    const text = await this.#read(first, process.cwd);
    return text === undefined || text.includes(UNKNOWN)
      ? this.#start([first, ...rest], process)
      : this.#shell(start + text, [first, ...rest], process);
  }

  async #startWrapped(name: string, args: readonly string[], process: Process): Promise<ExecResult> {
    const isWait = name.startsWith('wait');
    const count = isWait ? args.indexOf('--') + 1 || -1 : args.findIndex((word) => !WRAPPER_ARGUMENT.test(word));
    if (name === 'env' && count < 0) return this.#start(['printenv'], process);
    if (isWait || name === 'dockerize') {
      const own = count < 0 ? args : args.slice(0, count);
      const waited = await this.#call(name, name, own, process);
      const goesOn = name.endsWith('it') && count >= 0 && !own.some((word) => /^(-s|--strict)$/.test(word));
      if (waited.exitCode !== 0 && !goesOn) return waited;
    }
    if (count < 0) return SUCCESS;
    if (name === 'timeout' && this.#live !== undefined)
      return this.#startTimed(durationMs(args[count - 1] ?? ''), args.slice(count), process);
    const own = name === 'env' ? args.slice(0, count) : [];
    if (own.some((word) => word.startsWith('-'))) return this.#unknown('file', 'has a flag of env that Ottla lacks');
    const added = Object.fromEntries(own.map((word) => word.split(/=(.*)/s, 2) as [string, string]));
    return this.#start(args.slice(count), { ...process, env: { ...process.env, ...added } });
  }

  async #startTimed(ms: number, words: readonly string[], process: Process): Promise<ExecResult> {
    const outer = this.#signal;
    const limit = new AbortController();
    const signal = (this.#signal = AbortSignal.any([outer, limit.signal]));
    void this.#live?.sleep(ms, signal, false).then(() => limit.abort());
    const result = await this.#start(words, process);
    const exitCode = signal.aborted ? TIMED_OUT : result.exitCode;
    limit.abort();
    this.#signal = outer;
    return { ...result, exitCode };
  }

  async #xargs(args: readonly string[], process: Process): Promise<ExecResult> {
    const commands = xargsCommands(args, this.#take(process.stdin()).toString());
    if (commands === undefined) return this.#unknown('file', 'has a form of xargs that Ottla does not run');
    const lines = commands.map((words) => `${words.map(shellWord).join(' ')} || __failed=123`);
    return this.#shell([...lines, 'exit ${__failed-0}'].join('\n'), [], { ...process, stdin: () => '' });
  }

  /** No signal arrives here, so only the handlers of the shell's own events matter. */
  async #trap([handler = '', ...events]: readonly string[]): Promise<ExecResult> {
    const hasExit = !this.#isStrict && events.includes('ERR') && /\bexit\b|^\w+( |$)(?<!echo )/.test(handler);
    const hasChange = this.#sites.rewrite(await this.#parse(handler), '').some((each) => this.#sites.mayChange(each));
    const matters = hasExit || (hasChange && events.some((each) => /^(0|EXIT|ERR|DEBUG|RETURN)$/.test(each)));
    return matters && !this.#programs.isRehearsal
      ? this.#stop(undefined, 'sets a trap, which Ottla cannot run')
      : SUCCESS;
  }

  /** `transform` of just-bash would take the indentation out of strings. */
  async #parse(text: string): Promise<Script> {
    const bash = new Bash({ commands: [] });
    const trees: Script[] = [{ type: 'Script', statements: [] }];
    bash.registerTransformPlugin({
      name: 'parse',
      transform: ({ ast }) => ({ ast: trees.splice(0, 1, ast)[0] ?? ast }),
    });
    const { stderr } = await bash.exec(text, { rawScript: true });
    if (stderr !== '') this.#stop(undefined, `cannot be read: ${stderr.trim()}`);
    this.#scripts.add(text);
    return trees[0] as Script;
  }

  /** @param args from `$0` on */
  async #shell(text: string, [file = 'sh', ...args]: readonly string[], process: Process): Promise<ExecResult> {
    if (this.#shells >= MAX_SHELLS) return this.#stop('endless', 'starts too many shells');
    if (/\b(read|mapfile|readarray)\b/.test(text)) this.#take(process.stdin());
    const bash = this.#newBash(process, this.#stack);
    const script = await this.#parse(text);
    this.#sites.rewrite(script, file);
    // The script follows the prelude. A later tree is that of `$(date +%s)` in arithmetic.
    const rest = [script.statements];
    bash.registerTransformPlugin({
      name: 'script',
      transform: ({ ast }) => ({ ast: { ...ast, statements: ast.statements.concat(rest.pop() ?? []) } }),
    });
    const all = { '#': `${args.length}`, '@': args.join(' '), '*': args.join(' ') };
    const env = { ...Object.fromEntries([file, ...args].entries()), ...all };
    const stack = this.#stack;
    this.#shells++;
    const options = { env, stdin: process.stdin(), stdinKind: 'bytes', rawScript: true } as const;
    const prelude = this.#live === undefined ? PRELUDE : this.#live.print ? LOGGING_PRELUDE : LIVE_PRELUDE;
    const { stdout, stderr, exitCode } = await bash.exec(prelude, { ...options, signal: this.#signal });
    this.#shells--;
    if (exitCode === 126 && /executionLimits|limit exceeded/.test(stderr))
      this.#stop('endless', 'does not end, or grows too large');
    this.#stack = stack;
    return { stdout, stderr, exitCode };
  }

  /** @param outer the sites that have led to this shell */
  #newBash({ cwd, env }: Process, outer: readonly Site[]): Bash {
    type Run = (args: string[], context: ResolvedCommandContext) => ExecResult | Promise<ExecResult>;
    const withLoaders = (site: Site | undefined): Site[] => (site ? [...withLoaders(site.loader), site] : []);
    const sitesOf = (ids = ''): Site[] =>
      (ids.match(/\d+/g) ?? []).flatMap((id) => withLoaders(this.#sites.all[Number(id)]));
    const enter = ({ env: variables }: ResolvedCommandContext, last = ''): void => {
      this.#stack = [...outer, ...sitesOf(variables.get('__sites')), ...sitesOf(last)];
      this.#lastLine = this.#stack.at(-1)?.line ?? this.#lastLine;
      this.#isStrict = variables.get('SHELLOPTS')?.includes('errexit') === true;
    };
    const commands: Record<string, Run> = {
      ...Object.fromEntries(
        UTILITIES.map((name): [string, Run] => [
          name,
          async (...given) => this.#logged(await this.#utility(name, ...given)),
        ]),
      ),
      __check: ([id, status], context) => {
        enter(context, id);
        const { line = '', refusal, arithmetic } = this.#stack.at(-1) ?? {};
        const reason =
          refusal ?? (arithmetic === undefined || isExact(arithmetic, context.env) ? undefined : TOO_LARGE);
        if (refusal !== undefined) this.#doubt ??= { line, reason: refusal };
        if (reason !== undefined) this.#unknown('file', reason);
        return { ...SUCCESS, exitCode: Number(status) };
      },
      __is_built_in: ([path = '', ...args], context) => {
        enter(context);
        if (++this.#calls > MAX_CALLS) this.#stop('endless', `comes after more than ${MAX_CALLS} calls`);
        const refusal = BUILT_IN.has(path) ? refusalOf(formsOfCall([path, ...args])) : undefined;
        if (refusal !== undefined) this.#unknown('file', refusal);
        const isBuiltIn = path === '' || isUtility(path) || BUILT_IN.has(path) || this.#sites.functions.has(path);
        return { ...SUCCESS, exitCode: Number(!isBuiltIn) };
      },
      __program: async (words, context) => {
        const process = { cwd: context.cwd, env: context.exportedEnv ?? {}, stdin: () => bytesOf(context) };
        return this.#logged(await this.#start(words, process));
      },
      __log: (_, context) => {
        enter(context);
        return this.#logged({ ...SUCCESS, stdout: Buffer.from(bytesOf(context), 'latin1').toString() });
      },
      __job_begins: () => (this.#jobs.push(false), SUCCESS),
      __job_ends: () => ({ ...SUCCESS, exitCode: Number(this.#jobs.pop()) }),
      __has_waited: ([id]) => {
        const wait = this.#sites.waits[Number(id)];
        const exitCode = Number(wait?.isOver !== true);
        if (wait !== undefined) wait.isOver = false;
        return { ...SUCCESS, exitCode };
      },
      // The printed form of a tree loses parts, so the statements go into the tree that runs.
      __load: async ([id, status, ...words], context) => {
        enter(context, id);
        const site = this.#stack.at(-1) as Required<Site>;
        const [path = ''] = site.name === 'eval' ? [] : words;
        const text = site.name === 'eval' ? words.join(' ') : await this.#read(path, context.cwd);
        if (text === undefined || text.includes(UNKNOWN)) this.#unknown('file', `needs ${path}, which is not mounted`);
        const script = await this.#parse(text ?? '');
        this.#sites.rewrite(script, path, site);
        site.loaded.body = script.statements;
        return { ...SUCCESS, exitCode: Number(status) };
      },
    };
    return new Bash({
      fs: this.#files,
      cwd,
      env: { ...env, PWD: cwd },
      defenseInDepth: false,
      executionLimits: { ...LIMITS, ...(this.#live && { maxExecutionTimeMs: MAX_SLEEP_MS }) },
      commands: [...UTILITIES, 'echo', 'printf', 'true', 'false'] as CommandName[],
      customCommands: Object.entries(commands).map(([name, run]) =>
        defineCommand(name, async (...given) => run(...given)),
      ),
      fetch: (url, { method = 'GET', headers = {}, body } = {}) =>
        this.#fetch(new Request(url, { method, headers, body: body ?? null })),
    });
  }

  async #utility(name: string, args: readonly string[], context: ResolvedCommandContext): Promise<ExecResult> {
    if (name === 'tail' && args.some((word) => /^-[fF]/.test(word))) return this.#stay();
    const refusal = refusalOf(formsOfCall([name, ...args]));
    if (refusal !== undefined) return this.#refuseUtility(name, args, context, refusal);
    if (readsInput(name, args)) this.#take(bytesOf(context));
    this.#ignoresFiles =
      /^(rm|mkdir|touch)$/.test(name) || (name === 'sed' && args.some((word) => word.startsWith('-i')));
    const result = await runUtility(name, args, context);
    this.#ignoresFiles = false;
    if (result === undefined) return this.#unknown('file', `has a call of ${name} that fails in Ottla`);
    const marks = [UNKNOWN, Buffer.from(UNKNOWN).toString('latin1')];
    const isUnknown = name === 'curl' && marks.some((mark) => result.stdout.includes(mark));
    return isUnknown ? this.#unknown('output', NO_SERVICE) : result;
  }

  async #refuseUtility(
    name: string,
    args: readonly string[],
    context: ResolvedCommandContext,
    reason: string,
  ): Promise<ExecResult> {
    // Scripts log with these in many forms, which do not change their status.
    if (name === 'date') return this.#unknown('output', reason);
    if (name === 'ls')
      return { ...this.#unknown('output', reason), exitCode: (await runUtility(name, args, context))?.exitCode ?? 0 };
    const site = this.#stack.at(-1);
    // The file can be the `server.properties` of a broker.
    if (name === 'sed' && (await this.#read(args.at(-1) ?? '', context.cwd)))
      this.#doubt ??= { line: site?.line ?? '', reason };
    return this.#unknown(WRITES.test(name) || (site && this.#sites.mayChange(site)) ? 'file' : 'result', reason);
  }

  async #fetch(request: Request): ReturnType<NonNullable<ResolvedCommandContext['fetch']>> {
    const { method, url } = request;
    const { hostname: host, port, protocol } = new URL(url);
    if (this.#programs.listenerAt({ host, port: Number(port || (protocol === 'https:' ? 443 : 80)) }) === undefined)
      throw new Error(`Failed to connect to ${host}: Connection refused`);
    const own = await this.#programs.request(request);
    const isAwaited = HEALTH_PAGE.test(new URL(url).pathname) || this.#stack.some(({ wait }) => wait !== undefined);
    if (own === undefined && !(/^(GET|HEAD)$/.test(method) && isAwaited)) this.#unknown('result', NO_SERVICE);
    const response = own ?? new Response(UNKNOWN);
    const { status, statusText, headers } = response;
    const body = new Uint8Array(await response.arrayBuffer());
    return { status, statusText, headers: Object.fromEntries(headers), body, url };
  }
}

/** As `sleep` and `timeout` read it. */
const durationMs = (time: string): number =>
  Math.min((parseFloat(time) || 0) * (MS_PER_UNIT[time.slice(-1)] ?? 1_000), MAX_SLEEP_MS);

/** One character for each byte of the input. */
const bytesOf = ({ stdin }: ResolvedCommandContext): string => stdin as unknown as string;

const isUtility = (path: string): boolean =>
  [...UTILITIES, 'echo', 'printf', 'true', 'false'].includes(path.replace(/^(\/usr)?\/bin\//, ''));

/** Whether a text has a number as JavaScript prints one that it has rounded. */
const hasRoundedNumber = (text: string): boolean =>
  (text.match(/\b\d{17,21}\b/g) ?? []).some(
    (each) => `${Number(each)}` === each && BigInt(Number(each)) !== BigInt(each),
  );
