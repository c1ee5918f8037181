// Generates src/wire/records/compression/block-decoder-module.ts, a WebAssembly module that decompresses LZ4 and Snappy blocks:
//   node scripts/block-decoder-module.ts
// A test checks that the generated file is up to date.
//
// Both formats consist of literals and of references to earlier output. The module copies 16 bytes at a time, so it can read up
// to 15 bytes after the source and write up to 15 bytes after the target: the caller must leave room for them.
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import wabt from 'wabt';

const PAGES = 4;
/** `memory.copy` is faster than a loop from this length on (measured). */
const LONG_COPY_BYTES = 512;

/**
 * Error codes of the functions, which otherwise return the end position. MALFORMED: the block is invalid. TOO_LONG: the output
 * exceeds the target.
 */
const MALFORMED = -1;
const TOO_LONG = -2;

const fail = (code: number, condition: string): string => `(if ${condition} (then (return (i32.const ${code}))))`;
const left = '(i32.sub (local.get $end) (local.get $from))';
const room = '(i32.sub (local.get $limit) (local.get $to))';
const skip = (name: string, bytes: string): string => `(local.set ${name} (i32.add (local.get ${name}) ${bytes}))`;

/** Copies $bytes literals. The caller has checked the bounds of source and target. */
const copyLiterals = `
      (if (i32.ge_u (local.get $bytes) (i32.const ${LONG_COPY_BYTES}))
        (then (memory.copy (local.get $to) (local.get $from) (local.get $bytes)))
        (else
          (local.set $at (i32.const 0))
          (loop $literals
            (v128.store align=1 (i32.add (local.get $to) (local.get $at))
              (v128.load align=1 (i32.add (local.get $from) (local.get $at))))
            ${skip('$at', '(i32.const 16)')}
            (br_if $literals (i32.lt_u (local.get $at) (local.get $bytes))))))
      ${skip('$from', '(local.get $bytes)')}
      ${skip('$to', '(local.get $bytes)')}`;

/** Copies $bytes bytes from $distance before $to. */
const copyMatch = `
      ;; Also refuses a distance of 0, because 0 - 1 is the greatest unsigned number.
      ${fail(MALFORMED, '(i32.ge_u (i32.sub (local.get $distance) (i32.const 1)) (i32.sub (local.get $to) (local.get $start)))')}
      ${fail(TOO_LONG, `(i32.gt_u (local.get $bytes) ${room})`)}
      (call $repeat (local.get $to) (local.get $distance) (local.get $bytes))
      ${skip('$to', '(local.get $bytes)')}`;

/** Reads a long LZ4 length: adds bytes up to and including the first that is not 255. */
const longLength = (name: string): string => `
      (if (i32.eq (local.get $bytes) (i32.const 15)) (then
        (loop ${name}
          ${fail(MALFORMED, '(i32.ge_u (local.get $from) (local.get $end))')}
          (local.set $more (i32.load8_u (local.get $from)))
          ${skip('$from', '(i32.const 1)')}
          ${skip('$bytes', '(local.get $more)')}
          (br_if ${name} (i32.eq (local.get $more) (i32.const 255))))))`;

const moduleText = `(module
  (memory (export "memory") ${PAGES})

  ;; Where copy and original overlap, bytes repeat. The pattern is doubled until it fills a vector.
  (func $repeat (param $to i32) (param $distance i32) (param $bytes i32) (local $from i32) (local $end i32)
    (local.set $from (i32.sub (local.get $to) (local.get $distance)))
    (local.set $end (i32.add (local.get $to) (local.get $bytes)))
    (block $wide (loop $double
      (br_if $wide (i32.ge_u (local.get $distance) (i32.const 16)))
      (br_if $wide (i32.ge_u (i32.add (local.get $to) (local.get $distance)) (local.get $end)))
      (v128.store align=1 (local.get $to) (v128.load align=1 (local.get $from)))
      ${skip('$to', '(local.get $distance)')}
      (local.set $distance (i32.shl (local.get $distance) (i32.const 1)))
      (br $double)))
    (loop $copy
      (v128.store align=1 (local.get $to) (v128.load align=1 (local.get $from)))
      ${skip('$from', '(i32.const 16)')}
      ${skip('$to', '(i32.const 16)')}
      (br_if $copy (i32.lt_u (local.get $to) (local.get $end)))))

  ;; Decompresses the block [$from, $end) to $to. Returns where the data end. Copies are taken from $start on.
  (func (export "lz4") (param $from i32) (param $end i32) (param $to i32) (param $limit i32) (param $start i32)
    (result i32) (local $token i32) (local $bytes i32) (local $more i32) (local $distance i32) (local $at i32)
    (loop $sequences
      ${fail(MALFORMED, '(i32.ge_u (local.get $from) (local.get $end))')}
      (local.set $token (i32.load8_u (local.get $from)))
      ${skip('$from', '(i32.const 1)')}
      (local.set $bytes (i32.shr_u (local.get $token) (i32.const 4)))
      ${longLength('$literal_length')}
      ${fail(MALFORMED, `(i32.gt_u (local.get $bytes) ${left})`)}
      ${fail(TOO_LONG, `(i32.gt_u (local.get $bytes) ${room})`)}
      ${copyLiterals}
      (if (i32.eq (local.get $from) (local.get $end)) (then (return (local.get $to))))
      ${fail(MALFORMED, `(i32.lt_u ${left} (i32.const 2))`)}
      (local.set $distance (i32.load16_u align=1 (local.get $from)))
      ${skip('$from', '(i32.const 2)')}
      (local.set $bytes (i32.and (local.get $token) (i32.const 15)))
      ${longLength('$match_length')}
      ${skip('$bytes', '(i32.const 4)')}
      ${copyMatch}
      (br $sequences))
    (unreachable))

  ;; The same for a Snappy block. $from is the position after the length at its beginning.
  (func (export "snappy") (param $from i32) (param $end i32) (param $to i32) (param $limit i32) (param $start i32)
    (result i32) (local $token i32) (local $bytes i32) (local $more i32) (local $distance i32) (local $at i32)
    (block $done (loop $elements
      (br_if $done (i32.ge_u (local.get $from) (local.get $end)))
      (local.set $token (i32.load8_u (local.get $from)))
      ${skip('$from', '(i32.const 1)')}
      (local.set $bytes (i32.shr_u (local.get $token) (i32.const 2)))
      (local.set $token (i32.and (local.get $token) (i32.const 3)))
      (if (i32.eqz (local.get $token)) (then
        (if (i32.ge_u (local.get $bytes) (i32.const 60)) (then
          ;; The length less one follows, in one to four bytes.
          (local.set $more (i32.sub (local.get $bytes) (i32.const 59)))
          ${fail(MALFORMED, `(i32.gt_u (local.get $more) ${left})`)}
          (local.set $bytes (i32.and (i32.load align=1 (local.get $from))
            (i32.shr_u (i32.const -1) (i32.shl (i32.sub (i32.const 4) (local.get $more)) (i32.const 3)))))
          ${skip('$from', '(local.get $more)')}))
        ${fail(MALFORMED, `(i32.ge_u (local.get $bytes) ${left})`)}
        ${skip('$bytes', '(i32.const 1)')}
        ${fail(TOO_LONG, `(i32.gt_u (local.get $bytes) ${room})`)}
        ${copyLiterals}
        (br $elements)))
      (if (i32.eq (local.get $token) (i32.const 1)) (then
        ${fail(MALFORMED, `(i32.eqz ${left})`)}
        (local.set $distance (i32.or
          (i32.shl (i32.shr_u (local.get $bytes) (i32.const 3)) (i32.const 8)) (i32.load8_u (local.get $from))))
        ${skip('$from', '(i32.const 1)')}
        (local.set $bytes (i32.add (i32.and (local.get $bytes) (i32.const 7)) (i32.const 4))))
      (else
        ${skip('$bytes', '(i32.const 1)')}
        (local.set $more (i32.shl (i32.const 1) (i32.sub (local.get $token) (i32.const 1))))
        ${fail(MALFORMED, `(i32.gt_u (local.get $more) ${left})`)}
        (local.set $distance (i32.load align=1 (local.get $from)))
        (if (i32.eq (local.get $more) (i32.const 2)) (then
          (local.set $distance (i32.and (local.get $distance) (i32.const 65535)))))
        ${skip('$from', '(local.get $more)')}))
      ${copyMatch}
      (br $elements)))
    (local.get $to))
)`;

/** Returns the text of the generated file. */
export async function blockDecoderModuleSource(): Promise<string> {
  const compiler = await wabt();
  const parsed = compiler.parseWat('block-decoder.wat', moduleText, { simd: true, bulk_memory: true });
  const base64 = Buffer.from(parsed.toBinary({}).buffer).toString('base64');
  const lines = base64.match(/.{1,110}/g) ?? [];
  return `// Generated by scripts/block-decoder-module.ts, which documents the algorithm.
export const BLOCK_DECODER_MODULE =
${lines.map((line) => `  '${line}'`).join(' +\n')};
`;
}

const target = new URL('../src/wire/records/compression/block-decoder-module.ts', import.meta.url);
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  void blockDecoderModuleSource().then((source) => writeFileSync(target, source));
}
