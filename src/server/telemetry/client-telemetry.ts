import { randomUuid, ZERO_UUID, type Clock, type Logger, type Random } from '../../base/index.ts';
import { clientMetricsConfig, type ClientMetricsConfig } from '../../config/index.ts';
import { ConfigResourceType, type MetadataImage } from '../../metadata/index.ts';
import { unlessTimeout } from '../../adapters/regex/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  COMPRESSION_TYPES,
  crc32c,
  decompress,
  isCompressionReady,
  prepareCompression,
} from '../../wire/records/index.ts';
import type { ConnectionContext } from '../connections/connection-context.ts';
import { countMetrics } from './otlp-metrics.ts';

/** Metrics that a client pushed, decompressed. */
export interface PushedMetrics {
  readonly clientId: string | null;
  readonly clientInstanceId: string;
  readonly clientAddress: string;
  /** Whether this is the client's last push before it closes. */
  readonly terminating: boolean;
  readonly metricCount: number;
  /** OpenTelemetry's MetricsData as protobuf. */
  readonly metrics: Buffer;
}

/** Receives pushed metrics. Must not throw. */
export type TelemetryReceiver = (pushed: PushedMetrics) => void;

/** The properties by which subscriptions select clients. */
export interface TelemetryClient {
  readonly clientId: string | null;
  readonly connection: ConnectionContext;
}

/** The metrics that a client pushes, and how often. */
export interface TelemetrySubscription {
  readonly errorCode: number;
  readonly clientInstanceId: string;
  readonly subscriptionId: number;
  readonly pushIntervalMs: number;
  readonly requestedMetrics: readonly string[];
}

export interface TelemetryPush {
  readonly clientInstanceId: string;
  readonly subscriptionId: number;
  readonly terminating: boolean;
  readonly compressionType: number;
  readonly metrics: Buffer;
}

/** A client instance that has recently sent a telemetry request. */
interface Instance {
  readonly id: string;
  /** `ClientTelemetry.#version` at the time of the instance's creation. */
  readonly version: number;
  readonly subscriptionId: number;
  readonly pushIntervalMs: number;
  readonly requestedMetrics: readonly string[];
  lastGetMs: number;
  lastPushMs: number;
  lastError: number;
  terminating: boolean;
  expiresMs: number;
}

const MAX_INSTANCES = 16_384;
const MIN_EXPIRY_MS = 60_000;
/** Number of push intervals without a request after which an instance is removed. */
const INTERVALS_KEPT = 3;
const LONGEST_INTERVAL_MS = 300_000;
const EVERY_METRIC = '*';
/** Ids that no client may have (org.apache.kafka.common.Uuid.RESERVED). */
const RESERVED_IDS: ReadonlySet<string> = new Set([ZERO_UUID, 'AAAAAAAAAAAAAAAAAAAAAQ']);
/** Limit of a decompressed push, bytes. */
const MAX_UNPACKED_BYTES = 16 * 1024 * 1024;

/**
 * Subscriptions to client metrics, and their pushes (KIP-714), as in Kafka's ClientMetricsManager. An instance is kept until
 * its connection ends, it sends nothing for three intervals, or newer instances exceed the limit.
 */
export class ClientTelemetry {
  readonly #image: () => MetadataImage;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #maxBytes: number;
  readonly #receiver: () => TelemetryReceiver | undefined;
  /** By instance id, the most recently used last. */
  readonly #instances = new Map<string, Instance>();
  /** The instance that a connection used last; removed when the connection closes. */
  readonly #lastInstances = new WeakMap<ConnectionContext, string>();
  #seen: MetadataImage['configs'] | undefined;
  #subscriptions: readonly (readonly [values: ReadonlyMap<string, string>, config: ClientMetricsConfig])[] = [];
  #version = 0;

  constructor(options: {
    readonly image: () => MetadataImage;
    readonly clock: Clock;
    readonly random: Random;
    /** `telemetry.max.bytes` */
    readonly maxBytes: number;
    /** Undefined while telemetry is off: pushes are then accepted and ignored. */
    readonly receiver: () => TelemetryReceiver | undefined;
  }) {
    this.#image = options.image;
    this.#clock = options.clock;
    this.#random = options.random;
    this.#maxBytes = options.maxBytes;
    this.#receiver = options.receiver;
  }

  /** Whether ApiVersions lists the telemetry APIs. */
  get isOn(): boolean {
    return this.#receiver() !== undefined;
  }

  /** The largest push accepted, bytes on the wire. */
  get maxBytes(): number {
    return this.#maxBytes;
  }

  /** GetTelemetrySubscriptions: a client without an id gets one. */
  subscribe(requestedId: string, client: TelemetryClient): TelemetrySubscription | number {
    const instance = this.#instance(requestedId === ZERO_UUID ? randomUuid(this.#random) : requestedId, client);
    const now = this.#clock.elapsed();
    const isDue = now - Math.max(instance.lastGetMs, instance.lastPushMs) >= instance.pushIntervalMs;
    // After these errors, a client may request its subscription again within the interval.
    const mayAskAgain =
      instance.lastError === ErrorCode.UNKNOWN_SUBSCRIPTION_ID ||
      instance.lastError === ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
    if (!isDue && !mayAskAgain) return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    if (isDue) instance.lastGetMs = now;
    instance.lastError = ErrorCode.NONE;
    const { id: clientInstanceId, subscriptionId, pushIntervalMs, requestedMetrics } = instance;
    return { errorCode: ErrorCode.NONE, clientInstanceId, subscriptionId, pushIntervalMs, requestedMetrics };
  }

  /**
   * Loads the codec of the push; undefined if it is loaded already. Never rejects: if loading fails, decompression fails later.
   */
  prepare({ compressionType }: TelemetryPush): Promise<void> | undefined {
    const type = COMPRESSION_TYPES[compressionType];
    return type === undefined || isCompressionReady(type) ? undefined : prepareCompression(type).catch(() => {});
  }

  /** PushTelemetry: returns an error code. */
  push(push: TelemetryPush, client: TelemetryClient): number {
    if (RESERVED_IDS.has(push.clientInstanceId)) return ErrorCode.INVALID_REQUEST;
    const instance = this.#instance(push.clientInstanceId, client);
    instance.lastError = this.#refusal(instance, push);
    instance.terminating = push.terminating;
    if (instance.lastError === ErrorCode.NONE && push.metrics.length > 0)
      instance.lastError = this.#receive(push, client);
    return instance.lastError;
  }

  #refusal(instance: Instance, push: TelemetryPush): number {
    if (instance.terminating) return ErrorCode.INVALID_REQUEST;
    const now = this.#clock.elapsed();
    const isDue = instance.lastGetMs > instance.lastPushMs || now - instance.lastPushMs >= instance.pushIntervalMs;
    if (isDue) instance.lastPushMs = now;
    else if (!push.terminating) return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    if (push.subscriptionId !== instance.subscriptionId) return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
    if (COMPRESSION_TYPES[push.compressionType] === undefined) return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
    return push.metrics.length > this.#maxBytes ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.NONE;
  }

  #receive(
    { clientInstanceId, terminating, compressionType, metrics: packed }: TelemetryPush,
    client: TelemetryClient,
  ): number {
    const receiver = this.#receiver();
    if (receiver === undefined) return ErrorCode.NONE;
    const metrics = unpack(compressionType, packed, Math.max(MAX_UNPACKED_BYTES, this.#maxBytes));
    const metricCount = metrics === undefined ? undefined : countMetrics(metrics);
    if (metrics === undefined || metricCount === undefined) return ErrorCode.INVALID_RECORD;
    const { clientId, connection } = client;
    receiver({
      clientId,
      clientInstanceId,
      clientAddress: connection.clientAddress,
      terminating,
      metricCount,
      metrics,
    });
    return ErrorCode.NONE;
  }

  /** The known instance, or a new one if its subscriptions have changed. */
  #instance(id: string, client: TelemetryClient): Instance {
    this.#readSubscriptions();
    const now = this.#clock.elapsed();
    let instance = this.#instances.get(id);
    if (instance === undefined || instance.version < this.#version || instance.expiresMs <= now) {
      instance = this.#create(id, client);
      this.#deleteOnClose(client.connection, id);
    }
    instance.expiresMs = now + Math.max(INTERVALS_KEPT * instance.pushIntervalMs, MIN_EXPIRY_MS);
    this.#instances.delete(id);
    this.#instances.set(id, instance);
    for (const [oldest] of this.#instances) {
      if (this.#instances.size <= MAX_INSTANCES) break;
      this.#instances.delete(oldest);
    }
    return instance;
  }

  #deleteOnClose(connection: ConnectionContext, id: string): void {
    // Each connection gets only one close listener, however many ids it uses.
    if (!this.#lastInstances.has(connection))
      connection.onClosed(() => this.#instances.delete(this.#lastInstances.get(connection) ?? ''));
    this.#lastInstances.set(connection, id);
  }

  #create(id: string, { clientId, connection }: TelemetryClient): Instance {
    const attributes: Readonly<Record<string, string | null>> = {
      client_instance_id: id,
      client_id: clientId,
      client_software_name: connection.clientSoftware.name,
      client_software_version: connection.clientSoftware.version,
      client_source_address: connection.clientAddress,
      client_source_port: String(connection.clientPort),
    };
    const isMatch = ({ match }: ClientMetricsConfig): boolean =>
      match.every(({ attribute, pattern }) => {
        const value = attributes[attribute] ?? null;
        return value !== null && unlessTimeout(() => pattern.matches(value)) === true;
      });
    const matching = this.#subscriptions.map(([, config]) => config).filter(isMatch);
    const named = new Set(matching.flatMap(({ metrics }) => metrics));
    const requestedMetrics = named.has(EVERY_METRIC) ? [EVERY_METRIC] : [...named].sort();
    const pushIntervalMs = Math.min(LONGEST_INTERVAL_MS, ...matching.map(({ intervalMs }) => intervalMs));
    return {
      id,
      version: this.#version,
      subscriptionId: subscriptionIdOf(requestedMetrics, pushIntervalMs, id),
      pushIntervalMs,
      requestedMetrics,
      lastGetMs: -Infinity,
      lastPushMs: -Infinity,
      lastError: ErrorCode.NONE,
      terminating: false,
      expiresMs: Infinity,
    };
  }

  /**
   * Increases `#version` if any subscription has changed, so that all instances are created again with their new subscriptions.
   */
  #readSubscriptions(): void {
    const { configs } = this.#image();
    if (configs === this.#seen) return;
    this.#seen = configs;
    const values = [...configs]
      .filter(([{ type }]) => type === ConfigResourceType.clientMetrics)
      .map(([, each]) => each);
    const before = new Set(this.#subscriptions.map(([each]) => each));
    const isSame = values.length === before.size && values.every((each) => before.has(each));
    if (isSame) return;
    this.#subscriptions = values.map((each) => [each, clientMetricsConfig(each)]);
    this.#version++;
  }
}

function unpack(compressionType: number, packed: Buffer, maxBytes: number): Buffer | undefined {
  const type = COMPRESSION_TYPES[compressionType];
  if (type === undefined) return undefined;
  try {
    return decompress(type, packed, maxBytes);
  } catch {
    return undefined;
  }
}

/** A hash, so that the same subscription of the same instance has the same id on every Ottla broker. */
function subscriptionIdOf(metrics: readonly string[], intervalMs: number, id: string): number {
  const bytes = Buffer.from(id, 'base64url');
  const idHash = bytes.readInt32BE(0) ^ bytes.readInt32BE(4) ^ bytes.readInt32BE(8) ^ bytes.readInt32BE(12);
  return (crc32c(Buffer.from(`[${metrics.join(', ')}]${intervalMs}`)) | 0) ^ idHash;
}

/** The name in `metric.reporters` that enables client telemetry. In Kafka, a class there that implements ClientTelemetry does. */
export const TELEMETRY_LOG_REPORTER = 'ottla.ClientTelemetryLog';

/** A receiver that logs the client and the number of metrics of each push. */
export function loggingReceiver(logger: Logger): TelemetryReceiver {
  return ({ clientId, clientInstanceId, clientAddress, terminating, metricCount }) =>
    logger.info('client metrics received', {
      clientId,
      clientInstanceId,
      address: clientAddress,
      terminating,
      metricCount,
    });
}
