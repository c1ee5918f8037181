/** Runs the script of a container in just-bash: in memory, without a network and without a process. */
import { isUtf8 } from 'node:buffer';
import { posix } from 'node:path';
import { Bash, defineCommand, type ExecResult, type InMemoryFs, type ResolvedCommandContext } from 'just-bash/browser';
import { shellWord } from '../../../base/index.ts';
import { workingFolderOf, type Service } from '../file/service.ts';
import { hasRoundedNumber, isTooLarge, testArguments } from './arithmetic.ts';
import { BUILT_IN, CallSites, type Input, type Site } from './call-sites.ts';
import { programName, SHELL, UNKNOWN, WRAPPER, type Outcome, type Programs } from '../file/calls.ts';
import { containerFiles } from './container-files.ts';
import { decoded } from './syntax.ts';
import { BY_ORDER } from './unordered.ts';
import { correctedOutput, readsInput, respelled, UNSUPPORTED, UTILITIES, xargsCommands } from './utilities.ts';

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
/** UTF-8 that was read as Latin-1, as just-bash does when it fills an array. */
const UNDECODED = /[\xc2-\xc5\xce-\xd1][\x80-\xbf]|[\xe0-\xf4][\x80-\xbf]{2}/;
const TOO_LARGE = 'calculates with a number that is invalid, or too large for the interpreter';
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
__let() { eval "$(/bin/__as_arithmetic "$@")" && :; return; }
__test() { eval "$(/bin/__as_test "$@")" && :; return; }
__exec() { __call "$@"; exit; }`;

export const interpret = (service: Service, words: readonly string[], programs: Programs): Promise<Outcome> =>
  new Container(service, programs).run(words);

class Container {
  readonly #service: Service;
  readonly #programs: Programs;
  readonly #files: InMemoryFs;
  readonly #sites = new CallSites();
  readonly #end = new AbortController();
  readonly #skipped = new Set<string>();
  readonly #scripts = new Set<string>();
  readonly #input: Input = {};
  /** The calls that have written records in a loop over an associative array. */
  readonly #unordered = new Set<string>();
  /** The site of the latest call, after those that have led to it. */
  #stack: readonly Site[] = [];
  #isStrict = false;
  #outcome: Pick<Outcome, 'status' | 'refusal'> | undefined;
  /** Whether files that Ottla lacks are looked for, or only edited. */
  #ignoresFiles = false;
  #line = '';
  #calls = 0;
  #sleeps = 0;
  #shells = 0;

  constructor(service: Service, programs: Programs) {
    this.#service = service;
    this.#programs = programs;
    this.#files = containerFiles(service, (path) => {
      if (!this.#ignoresFiles) this.#unknown('file', `needs ${path}, which is not mounted`);
    });
  }

  async run(words: readonly string[]): Promise<Outcome> {
    const { environment, hostname, name } = this.#service;
    const env = { PATH, HOSTNAME: hostname ?? name, ...environment };
    this.#line = words.join(' ');
    const { exitCode } = await this.#start(words, { cwd: workingFolderOf(this.#service), env, stdin: () => '' });
    return { status: exitCode, ...this.#outcome, skipped: [...this.#skipped], scripts: [...this.#scripts] };
  }

  #stop(status: Outcome['status'], reason?: string, line = this.#stack.at(-1)?.line ?? this.#line): ExecResult {
    this.#outcome ??= { status, refusal: reason === undefined ? undefined : { line, reason } };
    this.#end.abort();
    return SUCCESS;
  }

  /** @param inLoops whether the earlier commands of a running loop count */
  #hasChangeAhead(inLoops: boolean): boolean {
    return this.#stack.some((site) =>
      site.body
        .slice((inLoops ? site.loop : undefined) ?? site.body.indexOf(site))
        .some((each) => each !== site && this.#sites.mayChange(each)),
    );
  }

  /** Stops the script if it uses what is unknown, and refuses it if a change can follow. */
  #unknown(what: 'output' | 'result' | 'file', reason: string): ExecResult {
    const site = this.#stack.at(-1);
    const isStatusUsed = this.#isStrict || this.#stack.findLast(({ status }) => status !== 'caller')?.status === true;
    const isUsed = what === 'file' || this.#stack.some(({ output }) => output) || (what === 'result' && isStatusUsed);
    const wait = this.#stack.findLast((each) => each.wait !== undefined)?.wait;
    if (isUsed && wait?.canSkip === true && !wait.sites.some((each) => this.#sites.mayChange(each))) wait.isOver = true;
    if (what === 'result' || (isUsed && wait?.isOver !== true)) this.#skipped.add(site?.line ?? this.#line);
    if (isUsed && wait?.isOver !== true && !this.#programs.isRehearsal) {
      // A redirection has no site of its own, and can feed the latest one.
      const hasChange = what === 'file' && (site === undefined || this.#sites.mayChange(site));
      const isInArithmetic = this.#stack.some((each) => each.isInArithmetic);
      this.#stop(undefined, hasChange || isInArithmetic || this.#hasChangeAhead(true) ? reason : undefined);
    }
    return { ...SUCCESS, stdout: UNKNOWN };
  }

  /** A program of just-bash does not use up its input, so the script stops where another would read the same again. */
  #take(bytes: string): Buffer {
    const sites = this.#stack.slice(
      Math.max(
        this.#stack.findLastIndex(({ input }) => input !== undefined),
        0,
      ),
    );
    const input = sites[0]?.input ?? this.#input;
    if (bytes !== '') input.reader ??= sites;
    const isShared = sites.some((site, at) => site.sharesInput === true || site !== input.reader?.[at]);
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
    if (isUtility(path)) return this.#shell([path, ...args].map(shellWord).join(' '), [], process, false);
    if (SHELL.test(name)) return this.#startShell(args, process);
    if (WRAPPER.test(name)) return this.#startWrapped(name, args, process);
    if (name === 'xargs') return this.#xargs(args, process);
    if (name === 'trap') return this.#trap(args);
    if (name === 'hostname' && args.length === 0) return { ...SUCCESS, stdout: `${process.env['HOSTNAME']}\n` };
    if (name === 'sleep') return args[0]?.startsWith('inf') === true ? this.#stop(0) : this.#sleep();
    const folders = path.includes('/') ? [''] : (process.env['PATH'] ?? PATH).split(':');
    for (const file of folders.map((folder) => posix.join(folder, path))) {
      const text = await this.#read(file, process.cwd);
      if (!text || text.includes(UNKNOWN) || text.includes('\0') || /^#!(?!.*\b(ba|a|da)?sh\b)/.test(text)) continue;
      // A script can add to a start script of the image, which is then known only in part.
      if (!text.startsWith('#!') && file.includes('/docker/') && !this.#service.mounts.has(file)) continue;
      return this.#startShell([...(/^#!.*sh\b(.*)/.exec(text)?.[1]?.match(/\S+/g) ?? []), file, ...args], process);
    }
    const writesRecords = /^(kafka-console-producer|rpk .*\bproduce)\b/.test([name, ...args].join(' '));
    const input = (): Buffer => this.#take(process.stdin());
    const passed = [...args, writesRecords ? input().toString() : ''].join();
    if (!this.#programs.isRehearsal) {
      if (UNDECODED.test(passed)) this.#stop(undefined, 'has garbled letters outside ASCII');
      if (hasRoundedNumber(args.join(' '))) this.#stop(undefined, TOO_LARGE);
      if (writesRecords && this.#stack.some(({ isUnordered }) => isUnordered)) {
        if (this.#unordered.has(args.join())) this.#stop(undefined, BY_ORDER);
        this.#unordered.add(args.join());
      }
    }
    if (this.#end.signal.aborted) return SUCCESS;
    const answer = await this.#programs.run({
      ...{ name, path, args, environment: process.env },
      input,
      read: (file) => this.#read(file, process.cwd),
    });
    if (answer === undefined) return this.#unknown('result', `needs the result of ${name}, which Ottla cannot run`);
    const { status, stderr = '' } = answer;
    const stdout =
      answer.stdout ?? this.#unknown('output', `needs the output of ${name}, which Ottla does not know`).stdout;
    return { stdout, stderr, exitCode: status };
  }

  #sleep(): ExecResult {
    const { isRehearsal } = this.#programs;
    const wait = this.#sites.waits[this.#stack.findLast((each) => each.wait !== undefined)?.wait?.id ?? -1];
    // A rehearsal has no cluster, which the loop may wait for.
    if (isRehearsal && wait?.sites.some((each) => this.#sites.mayChange(each)) === false) wait.isOver = true;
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
    if (count < 0)
      return this.#shell(start + this.#take(process.stdin()).toString(), [], { ...process, stdin: () => '' });
    const text = await this.#read(first, process.cwd);
    return text === undefined || text.includes(UNKNOWN)
      ? this.#start([first, ...rest], process)
      : this.#shell(start + text, [first, ...rest], process);
  }

  async #startWrapped(name: string, args: readonly string[], process: Process): Promise<ExecResult> {
    const isWait = name.startsWith('wait');
    const count = isWait ? args.indexOf('--') + 1 || -1 : args.findIndex((word) => !WRAPPER_ARGUMENT.test(word));
    if (name === 'env' && count < 0) return this.#start(['printenv'], process);
    if (count < 0) return SUCCESS;
    const own = name === 'env' ? args.slice(0, count) : [];
    if (own.some((word) => word.startsWith('-'))) return this.#unknown('file', 'has a flag of env that Ottla lacks');
    const added = Object.fromEntries(own.map((word) => word.split(/=(.*)/s, 2) as [string, string]));
    return this.#start(args.slice(count), { ...process, env: { ...process.env, ...added } });
  }

  async #xargs(args: readonly string[], process: Process): Promise<ExecResult> {
    const commands = xargsCommands(args, this.#take(process.stdin()).toString());
    if (commands === undefined) return this.#unknown('file', 'has a form of xargs that Ottla lacks');
    const all = { ...SUCCESS };
    const stack = this.#stack;
    for (const words of commands) {
      if (this.#end.signal.aborted) break;
      this.#stack = stack;
      const { stdout, stderr, exitCode } = await this.#start(words, { ...process, stdin: () => '' });
      Object.assign(
        all,
        { stdout: all.stdout + stdout, stderr: all.stderr + stderr },
        exitCode !== 0 && { exitCode: 123 },
      );
    }
    return all;
  }

  /** No signal arrives here, so only the handlers of the shell's own events matter. */
  #trap([handler = '', ...events]: readonly string[]): ExecResult {
    const hasExit = !this.#isStrict && events.includes('ERR') && /\bexit\b|^\w+( |$)(?<!echo )/.test(handler);
    const hasChange = this.#rewritten(handler, '').body.some((each) => this.#sites.mayChange(each));
    const matters = hasExit || (hasChange && events.some((each) => /^(0|EXIT|ERR|DEBUG|RETURN)$/.test(each)));
    return matters && !this.#programs.isRehearsal
      ? this.#stop(undefined, 'sets a trap, which Ottla cannot run')
      : SUCCESS;
  }

  /** For the scripts that run in the shell of their caller. */
  #rewritten(text: string, file: string): { readonly script: string; readonly body: readonly Site[] } {
    const bash = new Bash({ commands: [] });
    let body: readonly Site[] = [];
    this.#scripts.add(text);
    bash.registerTransformPlugin({
      name: 'sites',
      transform: ({ ast }) => ((body = this.#sites.rewrite(ast, text, file)), { ast }),
    });
    try {
      const { script } = bash.transform(text);
      return { script, body };
    } catch (error) {
      this.#stop(undefined, `cannot be read: ${(error as Error).message}`);
      return { script: '', body };
    }
  }

  /** @param args from `$0` on */
  async #shell(
    text: string,
    [file = 'sh', ...args]: readonly string[],
    process: Process,
    hasSites = true,
  ): Promise<ExecResult> {
    if (this.#shells >= MAX_SHELLS) return this.#stop('endless', 'starts too many shells');
    let hasRead = false;
    const bash = this.#newBash(process, this.#stack, () => (hasRead = true));
    const prelude = bash.transform(PRELUDE).ast.statements;
    const { exported } = this.#sites;
    let hasBegun = false;
    this.#scripts.add(text);
    bash.registerTransformPlugin({
      name: 'sites',
      transform: ({ ast }) => {
        const inner = ast.statements.map(({ sourceText }) => sourceText).join('\n');
        if (hasBegun) this.#sites.rewrite(ast, inner, file, true);
        else if (hasSites) this.#sites.rewrite(ast, text, file);
        hasBegun = true;
        return { ast: { ...ast, statements: [...prelude, ...exported, ...ast.statements] } };
      },
    });
    const env = {
      ...Object.fromEntries([file, ...args].entries()),
      '#': `${args.length}`,
      '@': args.join(' '),
      '*': args.join(' '),
    };
    const stack = this.#stack;
    this.#shells++;
    const options = {
      env,
      stdin: process.stdin(),
      stdinKind: 'bytes',
      rawScript: true,
      signal: this.#end.signal,
    } as const;
    const { stdout, stderr, exitCode } = await bash.exec(text, options);
    this.#shells--;
    const problem = stderr.split('\n').find((line) => line.startsWith('bash: ') && UNSUPPORTED.test(line));
    if (exitCode === 126 && /executionLimits|limit exceeded/.test(stderr))
      this.#stop('endless', 'does not end, or grows too large');
    this.#stack = stack;
    if (hasRead) this.#take(process.stdin());
    if (problem !== undefined) this.#stop(undefined, `has a form that Ottla cannot run: ${problem}`);
    return { stdout, stderr, exitCode };
  }

  /**
   * @param outer the sites that have led to this shell
   * @param onRead is called when `read` takes from the input that the shell has inherited
   */
  #newBash({ cwd, env }: Process, outer: readonly Site[], onRead: () => void): Bash {
    type Run = (args: string[], context: ResolvedCommandContext) => ExecResult | Promise<ExecResult>;
    const sitesOf = (ids = ''): Site[] => (ids.match(/\d+/g) ?? []).flatMap((id) => this.#sites.all[Number(id)] ?? []);
    const enter = ({ env: variables }: ResolvedCommandContext, last = ''): void => {
      this.#stack = [...outer, ...sitesOf(variables.get('__sites')), ...sitesOf(last)];
      this.#isStrict = variables.get('SHELLOPTS')?.includes('errexit') === true;
      if (++this.#calls > MAX_CALLS) this.#stop('endless', `comes after more than ${MAX_CALLS} calls`);
    };
    const commands: Record<string, Run> = {
      ...Object.fromEntries(
        [...UTILITIES, 'curl'].map((name): [string, Run] => [name, (...given) => this.#utility(name, ...given)]),
      ),
      __is_built_in: ([name = ''], context) => {
        enter(context);
        return {
          ...SUCCESS,
          exitCode: Number(!(name === '' || isUtility(name) || BUILT_IN.has(name) || this.#sites.functions.has(name))),
        };
      },
      __program: (words, context) =>
        this.#start(words, {
          cwd: context.cwd,
          env: context.exportedEnv ?? {},
          stdin: () => bytesOf(context),
        }),
      __decode: ([status, ...names], { env: variables }) => {
        for (const name of new Set(names)) {
          const value = variables.get(name);
          const bytes = Buffer.from(value ?? '', 'latin1');
          if (bytes.toString('latin1') === value && isUtf8(bytes)) variables.set(name, bytes.toString());
        }
        return { ...SUCCESS, exitCode: Number(status) };
      },
      __reads: (_, { env: variables }) => {
        if (sitesOf(variables.get('__sites')).every(({ input }) => input === undefined)) onRead();
        return SUCCESS;
      },
      __as_arithmetic: (terms) => ({ ...SUCCESS, stdout: this.#rewritten(`(( ${terms.join(', ')} ))`, '').script }),
      __as_test: (args) => {
        const words = testArguments(args);
        if (words === undefined) return this.#stop(undefined, TOO_LARGE, `[ ${args.join(' ')} ]`);
        return { ...SUCCESS, stdout: ['test', ...words].map(shellWord).join(' ') };
      },
      __operand: ([line = '', word = ''], { env: variables }) =>
        isTooLarge(variables.get(word) ?? word) ? this.#stop(undefined, TOO_LARGE, decoded(line)) : SUCCESS,
      __too_large: ([line = '']) => this.#stop(undefined, TOO_LARGE, decoded(line)),
      __by_order: ([line = '']) => this.#stop(undefined, BY_ORDER, decoded(line)),
      __has_waited: ([id]) => {
        const wait = this.#sites.waits[Number(id)];
        const exitCode = Number(wait?.isOver !== true);
        if (wait !== undefined) wait.isOver = false;
        return { ...SUCCESS, exitCode };
      },
      __eval: ([id, ...words], context) => {
        enter(context, id);
        return { ...SUCCESS, stdout: this.#rewritten(words.join(' '), '').script };
      },
      __source: async ([id, path = ''], context) => {
        enter(context, id);
        const text = await this.#read(path, context.cwd);
        if (text === undefined) return { ...SUCCESS, stdout: path };
        const copy = `/tmp/.sourced${this.#calls}`;
        await this.#files.writeFile(copy, this.#rewritten(text, path).script);
        return { ...SUCCESS, stdout: copy };
      },
    };
    return new Bash({
      ...{
        fs: this.#files,
        cwd,
        env: { ...env, PWD: cwd },
        commands: UTILITIES,
        executionLimits: LIMITS,
        defenseInDepth: false,
      },
      customCommands: Object.entries(commands).map(([name, run]) =>
        defineCommand(name, async (...given) => run(...given)),
      ),
      fetch: (url, { method = 'GET', headers = {}, body } = {}) =>
        this.#fetch(new Request(url, { method, headers, body: body ?? null })),
    });
  }

  async #utility(name: string, args: readonly string[], context: ResolvedCommandContext): Promise<ExecResult> {
    // That keeps a container running.
    if (name === 'tail' && args.some((word) => /^-[fF]/.test(word))) return this.#stop(0);
    if (bytesOf(context) !== '' && (await readsInput(name, args))) this.#take(bytesOf(context));
    this.#ignoresFiles =
      /^(rm|mkdir|touch)$/.test(name) || (name === 'sed' && args.some((word) => word.startsWith('-i')));
    const result = (await context.origCommand?.(respelled(name, args))) ?? SUCCESS;
    this.#ignoresFiles = false;
    const stdout = await correctedOutput(name, args, result.stdout, async (files) => {
      const paths = files.map((file) => posix.resolve(context.cwd, file));
      const texts = await Promise.all(paths.map((path) => this.#files.readFile(path, 'latin1').catch(() => '')));
      const bytes = files.length === 0 ? bytesOf(context) : texts.join('');
      const areBytes = result.stdoutKind === 'bytes' || result.stdoutEncoding === 'binary';
      return areBytes ? bytes : Buffer.from(bytes, 'latin1').toString();
    });
    if (stdout === undefined || (!BUILT_IN.has(name) && UNSUPPORTED.test(result.stderr)))
      return this.#unknown('file', `has a form of ${name} that Ottla lacks ${result.stderr}`.trim());
    const hasUnknownBody =
      name === 'curl' &&
      [UNKNOWN, Buffer.from(UNKNOWN).toString('latin1')].some((mark) => result.stdout.includes(mark));
    return hasUnknownBody
      ? this.#unknown('output', 'needs the answer of a service that Ottla does not run')
      : { ...result, stdout };
  }

  async #fetch(request: Request): ReturnType<NonNullable<ResolvedCommandContext['fetch']>> {
    const { method, url } = request;
    const own = await this.#programs.request(request);
    const isAwaited = HEALTH_PAGE.test(new URL(url).pathname) || this.#stack.some(({ wait }) => wait !== undefined);
    if (own === undefined && !(/^(GET|HEAD)$/.test(method) && isAwaited))
      this.#unknown('result', 'needs the answer of a service that Ottla does not run');
    const response = own ?? new Response(UNKNOWN);
    const { status, statusText, headers } = response;
    return {
      status,
      statusText,
      headers: Object.fromEntries(headers),
      body: new Uint8Array(await response.arrayBuffer()),
      url,
    };
  }
}

/** One character for each byte of the input. */
const bytesOf = ({ stdin }: ResolvedCommandContext): string => stdin as unknown as string;

const isUtility = (path: string): boolean =>
  [...UTILITIES, 'curl', '__too_large'].includes(path.replace(/^(\/usr)?\/bin\//, ''));
