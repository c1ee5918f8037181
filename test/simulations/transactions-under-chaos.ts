/**
 * A simulation of transactional producers, the transaction coordinator, partitions and a group coordinator. The network
 * loses, repeats and reorders messages, and brokers crash. It runs the real state machines and logs with simulated
 * time; a seed determines the run.
 */
import assert from 'node:assert/strict';
import { MemoryFileSystem, SeededRandom, SimulatedClock, ZERO_UUID } from '../../src/base/index.ts';
import { SimulatedGroups } from '../../src/groups/simulated-groups-fixture.ts';
import { MINUTE, SimulatedTransactions } from '../../src/transactions/simulated-transactions-fixture.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { type Marker, SimulatedPartition } from '../support/transactions-partition.ts';

const GROUPS_TOPIC = '__consumer_offsets';
const TOPIC = 'orders';
const GROUP = 'readers';

const NONE = 0;
const INVALID_TXN_STATE = 48;
const CONCURRENT_TRANSACTIONS = 51;
const PRODUCER_FENCED = 90;

/** A producer's transaction, with the outcome that its client knows. */
interface Attempt {
  readonly values: string[];
  offset: number | undefined;
  /** `unknown` if the client did not receive the response of EndTxn. */
  outcome: 'open' | 'committed' | 'aborted' | 'unknown';
}

/** A client that runs transactions until another one with its transactional id fences it. */
class Producer {
  readonly name: string;
  readonly offsetPartition: number;
  readonly raisesEpochs: boolean;
  producerId = -1;
  producerEpoch = -1;
  /** Whether it has a producer id and epoch, and can start a transaction. */
  isReady = false;
  attempt: Attempt | undefined;
  readonly added = new Set<string>();
  readonly sequences = new Map<number, number>();
  /** The pending request, which is repeated if it or its response is lost. */
  waiting: { readonly send: () => void; isLost: boolean } | undefined;
  /** The pending request if it is a write. */
  write: Producer['waiting'];
  /** Whether the producer has given up a pending write: it aborts the transaction and continues with the next epoch. */
  hasAbandoned = false;

  constructor(name: string, offsetPartition: number, raisesEpochs: boolean) {
    this.name = name;
    this.offsetPartition = offsetPartition;
    this.raisesEpochs = raisesEpochs;
  }

  get known() {
    return { transactionalId: this.name, producerId: this.producerId, producerEpoch: this.producerEpoch };
  }

  become(producerId: number, producerEpoch: number): void {
    if (this.producerId === producerId && this.producerEpoch === producerEpoch) return;
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
    this.sequences.clear();
  }
}

export class TransactionsUnderChaos {
  readonly random: SeededRandom;
  readonly transactions: SimulatedTransactions;
  readonly groups = new SimulatedGroups();
  readonly partitions: readonly SimulatedPartition[];
  readonly offsets: SimulatedPartition;
  readonly attempts: Attempt[] = [];
  /** Number of occurrences of each event, so that tests can check the coverage of the runs. */
  readonly counts = new Map<string, number>();
  readonly #clock = new SimulatedClock(1_700_000_000_000, () => {});
  readonly #producers: Producer[];
  readonly #owners = new Map<string, Producer>();
  readonly #committedOffsets = new Map<number, number>();
  #network: (() => void)[] = [];
  #coordinatorEpoch = 0;
  /** Epochs of crashed coordinators, whose unsent messages are lost. */
  readonly #silenced = new Set<number>();
  #values = 0;
  #isChaotic = true;

  constructor(seed: number) {
    this.random = new SeededRandom(seed);
    this.transactions = new SimulatedTransactions({ transactionVersion: this.random.pick([1, 2]) });
    const fs = new MemoryFileSystem({ clock: this.#clock });
    fs.makeDirectory('/data');
    this.partitions = [0, 1, 2].map((index) => new SimulatedPartition(TOPIC, index, fs, this.#clock));
    this.offsets = new SimulatedPartition(GROUPS_TOPIC, 0, fs, this.#clock);
    this.#producers = ['a', 'a', 'b', 'c'].map(
      (name, i) => new Producer(name, i, this.transactions.config.transactionVersion === 2 && this.random.below(4) > 0),
    );
  }

  step(): void {
    const what = this.random.below(1000);
    if (what < 700) this.#deliver();
    else if (what < 965) this.#act(this.random.pick(this.#producers));
    else if (what < 975) this.advance(this.random.pick([1, 100, 20_000]));
    else if (what < 980) this.#moveCoordinator();
    else if (what < 990) this.#crash(this.random.pick([...this.partitions, this.offsets]));
    else this.#count('group coordinator moved', () => this.groups.moveCoordinator());
    this.#collectMarkers();
    this.checkAlways();
  }

  /** Completes all transactions without further faults; abandoned ones time out. */
  drain(): void {
    this.#isChaotic = false;
    for (let round = 0; round < 6; round++) {
      for (const producer of this.#producers) {
        if (producer.waiting?.isLost === true) this.#resend(producer);
      }
      while (this.#network.length > 0) {
        this.#deliver();
        this.#collectMarkers();
      }
      this.advance(2 * MINUTE);
      this.#collectMarkers();
    }
    this.checkAlways();
  }

  advance(ms: number): void {
    this.#clock.advance(ms);
    this.transactions.advance(ms);
    this.groups.advance(ms);
  }

  #count(what: string, work: () => void): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
    work();
  }

  // Invariants after every step

  checkAlways(): void {
    for (const partition of [...this.partitions, this.offsets]) {
      const { log } = partition;
      assert.ok(log.lastStableOffset <= log.highWatermark, 'the last stable offset is below the high watermark');
    }
    for (const partition of this.partitions) {
      const now = partition.committed();
      assert.deepEqual(
        now.slice(0, partition.seen.length),
        partition.seen,
        'values that were read with read_committed do not change',
      );
      partition.seen = now;
    }
    const seen = new Set(this.partitions.flatMap((partition) => partition.seen));
    for (const { outcome, values } of this.attempts)
      if (outcome === 'aborted')
        assert.ok(!values.some((value) => seen.has(value)), 'values of aborted transactions are not read');
    const committed = this.groups.offsets(GROUP);
    for (const { offsetPartition } of this.#producers) {
      const offset = committed[`${TOPIC}-${offsetPartition}`] ?? -1;
      const before = this.#committedOffsets.get(offsetPartition) ?? -1;
      assert.ok(offset >= before, `the committed offset ${before} is not lost`);
      this.#committedOffsets.set(offsetPartition, offset);
      const attempt = this.attempts.find((each) => each.offset === offset);
      assert.notEqual(attempt?.outcome, 'aborted', 'no offset of an aborted transaction is committed');
    }
  }

  /** Checks that a replay of the logs gives the coordinators' states. */
  checkReplay(): void {
    assert.deepEqual(this.transactions.replayed(), this.transactions.hard);
    assert.deepEqual(this.groups.replayed(), this.groups.hard);
  }

  /** Checks the invariants after all transactions are complete. */
  checkEnd(): void {
    this.checkReplay();
    for (const { log } of [...this.partitions, this.offsets])
      assert.equal(log.lastStableOffset, log.logEndOffset, 'no transaction hangs');
    const seen = new Map<string, number>();
    for (const value of this.partitions.flatMap((partition) => partition.committed()))
      seen.set(value, (seen.get(value) ?? 0) + 1);
    for (const times of seen.values()) assert.equal(times, 1, 'no value is duplicated');
    const committed = this.groups.offsets(GROUP);
    for (const { outcome, values, offset } of this.attempts) {
      const visible = values.filter((value) => seen.has(value)).length;
      if (outcome === 'committed')
        assert.equal(visible, values.length, 'all values of a committed transaction are read');
      assert.ok(
        visible === 0 || visible === values.length,
        'a transaction is atomic: all or none of its values are read',
      );
      if (outcome === 'committed' && offset !== undefined)
        assert.ok(
          (committed[`${TOPIC}-${offset % 10}`] ?? -1) >= offset,
          'the offset of a committed transaction is stored',
        );
    }
  }

  // The network

  #send(message: () => void, mayRepeat = true): void {
    this.#network.push(message);
    if (mayRepeat && this.#isChaotic && this.random.below(12) === 0)
      this.#count('repeated', () => this.#network.push(message));
  }

  #deliver(): void {
    if (this.#network.length === 0) return;
    const [message] = this.#network.splice(this.random.below(this.#network.length), 1);
    message?.();
  }

  /**
   * Sends a request whose response may be lost. `deliver` can send further messages before it calls `answer`; undefined
   * stands for a lost connection.
   */
  #request<R>(
    producer: Producer,
    deliver: (answer: (reply: R | undefined) => void) => void,
    onReply: (reply: R) => void,
    mayRepeat = true,
  ): void {
    const waiting = {
      isLost: false,
      send: () => {
        waiting.isLost = false;
        this.#send(() => {
          deliver((reply) => {
            if (reply === undefined || (this.#isChaotic && this.random.below(15) === 0)) {
              this.#count('answers lost', () => (waiting.isLost = true));
              return;
            }
            this.#network.push(() => {
              if (producer.waiting !== waiting) return;
              producer.waiting = undefined;
              onReply(reply);
            });
          });
        }, mayRepeat);
      },
    };
    producer.waiting = waiting;
    waiting.send();
  }

  #resend(producer: Producer): void {
    this.#count('sent again', () => producer.waiting?.send());
  }

  // Producers

  #act(producer: Producer): void {
    const { waiting, attempt } = producer;
    if (waiting !== undefined) {
      if (waiting === producer.write && attempt !== undefined && this.random.below(6) === 0) {
        this.#count('writes abandoned', () => this.#abandon(producer, attempt));
      } else if (waiting.isLost) this.#resend(producer);
      return;
    }
    if (!producer.isReady) return this.#init(producer);
    if (attempt === undefined) return this.#begin(producer);
    const what = this.random.below(10);
    if (what < 5) this.#write(producer, attempt);
    // One offset per transaction: a delayed commit could otherwise overwrite a later one.
    else if (what < 7 && attempt.offset === undefined) this.#commitOffset(producer, attempt);
    else if (attempt.values.length + (attempt.offset ?? 0) > 0) this.#end(producer, attempt, this.random.below(4) > 0);
    else if (this.random.below(30) === 0) this.#giveUp(producer);
  }

  #begin(producer: Producer): void {
    producer.attempt = { values: [], offset: undefined, outcome: 'open' };
    producer.added.clear();
    this.attempts.push(producer.attempt);
  }

  /** Replaces a crashed or fenced client with a new one, which does not know the state of the transaction. */
  #giveUp(producer: Producer): void {
    if (producer.attempt?.outcome === 'open') producer.attempt.outcome = 'unknown';
    producer.attempt = undefined;
    producer.isReady = false;
    producer.hasAbandoned = false;
  }

  /** Gives up the pending write. It may still arrive, and must not become part of the next transaction. */
  #abandon(producer: Producer, attempt: Attempt): void {
    producer.waiting = undefined;
    producer.hasAbandoned = true;
    this.#end(producer, attempt, false);
  }

  #init(producer: Producer): void {
    const { transactionalId, producerId, producerEpoch } = producer.known;
    const expected = producer.hasAbandoned ? { producerId, producerEpoch } : undefined;
    this.#request<ReturnType<SimulatedTransactions['init']>>(
      producer,
      (answer) => answer(this.transactions.init({ transactionalId, timeoutMs: 30_000, expected })),
      ({ errorCode, producerId, producerEpoch }) => {
        if (errorCode === CONCURRENT_TRANSACTIONS) return;
        producer.hasAbandoned = false;
        if (errorCode === PRODUCER_FENCED) return;
        assert.equal(errorCode, NONE);
        const owner = `${producerId}/${producerEpoch}`;
        assert.ok((this.#owners.get(owner) ?? producer) === producer, `${owner} belongs to one producer only`);
        this.#owners.set(owner, producer);
        producer.become(producerId, producerEpoch);
        producer.isReady = true;
      },
    );
  }

  /** Handles an error during a transaction. Returns false if the client must retry. */
  #failed(producer: Producer, errorCode: number): boolean {
    if (errorCode === CONCURRENT_TRANSACTIONS) return false;
    this.#count(`error ${errorCode}`, () => this.#giveUp(producer));
    return true;
  }

  /** Handles a write error. With transactions v2, the broker adds the partition, so INVALID_TXN_STATE can't occur. */
  #writeFailed(producer: Producer, errorCode: number): boolean {
    assert.ok(
      !producer.raisesEpochs || errorCode !== INVALID_TXN_STATE,
      'with transactions v2, a write is part of a transaction',
    );
    return this.#failed(producer, errorCode);
  }

  #write(producer: Producer, attempt: Attempt): void {
    const partition = this.random.pick(this.partitions);
    const name = `${TOPIC}-${partition.index}`;
    const { known, raisesEpochs } = producer;
    if (!raisesEpochs && !producer.added.has(name)) {
      return this.#addPlainly(producer, name);
    }
    const baseSequence = producer.sequences.get(partition.index) ?? 0;
    const value = `${producer.name}-${++this.#values}`;
    const { producerId, producerEpoch } = known;
    const records = [{ timestampMs: this.#clock.now(), key: null, value: Buffer.from(value) }];
    const batch = { baseOffset: 0, isTransactional: true, producerId, producerEpoch, baseSequence, records };
    attempt.values.push(value);
    const send = (): void => {
      this.#request<number>(
        producer,
        (answer) => this.#produce(partition, known, raisesEpochs, baseSequence, buildBatch(batch), answer),
        (errorCode) => {
          if (errorCode === NONE) producer.sequences.set(partition.index, baseSequence + 1);
          else if (!this.#writeFailed(producer, errorCode)) send();
        },
      );
      producer.write = producer.waiting;
    };
    send();
  }

  /** With transactions v1, the producer adds a partition to its transaction. */
  #addPlainly(producer: Producer, name: string): void {
    this.#request<number>(
      producer,
      (answer) => answer(this.transactions.add(producer.known, name, 0)),
      (errorCode) => {
        if (errorCode === NONE) producer.added.add(name);
        else this.#failed(producer, errorCode);
      },
    );
  }

  /** Verifies the transaction with the coordinator, then appends the records. */
  #produce(
    partition: SimulatedPartition,
    known: Producer['known'],
    raisesEpochs: boolean,
    baseSequence: number,
    records: Buffer,
    answer: (errorCode: number | undefined) => void,
  ): void {
    const { log } = partition;
    const guard = log.producerChecks.startVerification({ ...known, baseSequence, raisesEpochs });
    const append = (): void => {
      // The broker has crashed since the request arrived.
      if (partition.log !== log) return answer(undefined);
      answer(partition.append(Buffer.from(records), { origin: 'client', verification: { guard } }));
    };
    if (guard === undefined) return append();
    this.#checkMembership(known, raisesEpochs, TOPIC, partition.index, (errorCode) => {
      if (errorCode === NONE) this.#send(append);
      else answer(errorCode);
    });
  }

  /**
   * Adds the partition to the transaction, or verifies that it is part of it. Adding is retried while the previous
   * transaction is incomplete.
   */
  #checkMembership(
    known: Producer['known'],
    raisesEpochs: boolean,
    topic: string,
    partition: number,
    answer: (errorCode: number) => void,
    triesLeft = 20,
  ): void {
    this.#send(() => {
      if (raisesEpochs) {
        const errorCode = this.transactions.add(known, `${topic}-${partition}`);
        if (errorCode !== CONCURRENT_TRANSACTIONS || triesLeft === 0) return answer(errorCode);
        return this.#checkMembership(known, raisesEpochs, topic, partition, answer, triesLeft - 1);
      }
      const partitions = new Map([[topic, new Set([partition])]]);
      const { errorCode, missing } = this.transactions.request('verifyPartitions', { ...known, partitions });
      answer(missing.size > 0 ? INVALID_TXN_STATE : errorCode);
    }, raisesEpochs);
  }

  #commitOffset(producer: Producer, attempt: Attempt): void {
    const { known, raisesEpochs, offsetPartition } = producer;
    const name = `${GROUPS_TOPIC}-0`;
    if (!raisesEpochs && !producer.added.has(name)) {
      return this.#addPlainly(producer, name);
    }
    // Offsets increase globally, and their last digit is the producer's partition.
    const offset = ++this.#values * 10 + offsetPartition;
    const send = (): void =>
      this.#request<number>(
        producer,
        (answer) => this.#storeOffset(known, raisesEpochs, offsetPartition, offset, answer),
        (errorCode) => {
          if (errorCode === NONE) attempt.offset = offset;
          else if (!this.#writeFailed(producer, errorCode)) send();
        },
        // With a constant epoch (v1), a repeated and delayed commit would become part of the next transaction.
        raisesEpochs,
      );
    send();
  }

  #storeOffset(
    known: Producer['known'],
    raisesEpochs: boolean,
    partitionIndex: number,
    committedOffset: number,
    answer: (errorCode: number | undefined) => void,
  ): void {
    const { log } = this.offsets;
    const question = { ...known, baseSequence: -1, raisesEpochs };
    const guard = log.producerChecks.startVerification(question);
    const store = (): void => {
      if (this.offsets.log !== log) return answer(undefined);
      const refusal = log.producerChecks.checkProducer(known.producerId, known.producerEpoch);
      if (refusal !== NONE) return answer(refusal);
      const now = log.producerChecks.startVerification(question);
      if (guard !== undefined && now !== undefined && now !== guard) return answer(INVALID_TXN_STATE);
      if (guard === undefined && now !== undefined) return answer(INVALID_TXN_STATE);
      const { answer: stored } = this.groups.request('txnOffsetCommit', {
        ...known,
        groupId: GROUP,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        groupInstanceId: null,
        topics: [
          {
            name: TOPIC,
            topicId: ZERO_UUID,
            partitions: [{ partitionIndex, committedOffset, committedLeaderEpoch: -1, committedMetadata: null }],
          },
        ],
      });
      const errorCode = stored.topics[0]?.partitions[0]?.errorCode ?? -1;
      assert.equal(errorCode, NONE);
      const { producerId, producerEpoch } = known;
      const records = [{ timestampMs: this.#clock.now(), key: null, value: Buffer.from(String(committedOffset)) }];
      const batch = { baseOffset: 0, isTransactional: true, producerId, producerEpoch, baseSequence: 0, records };
      answer(this.offsets.append(buildBatch(batch), { origin: 'coordinator' }));
    };
    if (guard === undefined) return store();
    this.#checkMembership(known, raisesEpochs, GROUPS_TOPIC, 0, (errorCode) => {
      if (errorCode === NONE) this.#send(store, raisesEpochs);
      else answer(errorCode);
    });
  }

  #end(producer: Producer, attempt: Attempt, isCommit: boolean): void {
    const { known, raisesEpochs } = producer;
    const send = (): void =>
      this.#request<ReturnType<SimulatedTransactions['end']>>(
        producer,
        (answer) => answer(this.transactions.end(known, isCommit, raisesEpochs ? 2 : 0)),
        ({ errorCode, producerId, producerEpoch }) => {
          if (errorCode === CONCURRENT_TRANSACTIONS) return send();
          if (errorCode !== NONE) {
            assert.ok([INVALID_TXN_STATE, PRODUCER_FENCED, 49].includes(errorCode), `EndTxn failed with ${errorCode}`);
            this.#failed(producer, errorCode);
            return;
          }
          this.#count(isCommit ? 'committed' : 'aborted', () => {
            attempt.outcome = isCommit ? 'committed' : 'aborted';
            producer.attempt = undefined;
            if (raisesEpochs) producer.become(producerId, producerEpoch);
            else if (producer.hasAbandoned) producer.isReady = false;
            if (raisesEpochs) producer.hasAbandoned = false;
          });
        },
      );
    send();
  }

  // Markers

  /** Sends the markers of newly ended transactions to all their partitions. */
  #collectMarkers(): void {
    for (const marker of this.transactions.decided.splice(0)) {
      const epoch = this.#coordinatorEpoch;
      const left = new Set([...marker.partitions].flatMap(([topic, ids]) => [...ids].map((id) => `${topic}-${id}`)));
      const written = (name: string): void => {
        left.delete(name);
        if (left.size > 0) return;
        this.#send(() => {
          if (this.#silenced.has(epoch)) return;
          this.transactions.mark(marker);
        });
      };
      if (left.size === 0) written('');
      // A broker refuses a marker of protocol 1 that its repetition has overtaken (LateMarkers). The cluster simulation tests that.
      const isRefused = (): boolean => marker.clientTransactionVersion < 2 && left.size === 0;
      for (const name of [...left]) this.#send(() => this.#mark(marker, epoch, name, isRefused, () => written(name)));
    }
  }

  #mark(marker: Marker, epoch: number, name: string, isRefused: () => boolean, written: () => void): void {
    if (this.#silenced.has(epoch) || isRefused()) return;
    // Delays the marker, as when a starting leader rejects it: the next transaction may have started by then.
    if (this.#isChaotic && this.random.below(4) > 0)
      return this.#send(() => this.#mark(marker, epoch, name, isRefused, written));
    const index = Number(name.slice(name.lastIndexOf('-') + 1));
    const partition = name.startsWith(GROUPS_TOPIC) ? this.offsets : this.partitions[index];
    const errorCode = partition?.mark(marker, epoch) ?? NONE;
    if (errorCode === NONE && partition === this.offsets) {
      const { producerId, producerEpoch, isCommit } = marker;
      this.groups.request('endTransaction', { producerId, producerEpoch, coordinatorEpoch: epoch, isCommit });
    }
    written();
  }

  #moveCoordinator(): void {
    this.#count('coordinator moved', () => {
      if (this.random.below(2) === 0) this.#silenced.add(this.#coordinatorEpoch);
      this.#coordinatorEpoch++;
      this.transactions.moveCoordinator();
    });
  }

  #crash(partition: SimulatedPartition): void {
    this.#count('partition crashed', () => partition.crash());
  }
}
