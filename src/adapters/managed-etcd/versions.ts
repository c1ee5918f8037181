/** etcd's rule: the members of a cluster differ by one minor version at most, and data goes up one at a time. A member that breaks it crashes the others. */
import { join } from 'node:path';
import type { Clock } from '../../base/index.ts';
import { EtcdGateway } from '../quorum-store/index.ts';
import { peerSocket } from './sockets.ts';

const TIMEOUT_MS = 5_000;
export const ONE_AT_A_TIME = 'upgrade etcd by one minor version at a time, on all voters (docs/operating/etcd.md)';

/** 304 for 3.4.16; NaN for a text without a version, so that no comparison with it holds. */
export function minorOf(version: string | undefined): number {
  const [, major, minor] = /(\d+)\.(\d+)\.\d+/.exec(version ?? '') ?? [];
  return Number(major) * 100 + Number(minor);
}

export const areTooFarApart = (one: string, other: string | undefined): boolean =>
  Math.abs(minorOf(one) - minorOf(other)) > 1;

/** Why this version must not start beside a member with this page `/version`. The version of a cluster is that of its oldest member. */
export function conflictWith(own: string, page: string): string | undefined {
  const [server, cluster] = ['etcdserver', 'etcdcluster'].map(
    (name) => new RegExp(`"${name}":"([^"]*)"`).exec(page)?.[1],
  );
  const isOutdated = minorOf(own) < minorOf(cluster);
  const other = isOutdated || areTooFarApart(own, cluster) ? cluster : areTooFarApart(own, server) ? server : undefined;
  return other && `this node has etcd ${own}, which cannot join the ${other} of the other voters: ${ONE_AT_A_TIME}`;
}

/** Asks the running members through the tunnels, so voters of any release respond. The first response decides. */
export async function conflictWithMembers(
  own: string,
  voterIds: readonly number[],
  socketFolder: string,
  clock: Clock,
): Promise<string | undefined> {
  const gateways = voterIds.map((id) => new EtcdGateway({ socketPath: join(socketFolder, peerSocket(id)) }, clock));
  const pages = gateways.map((gateway) => gateway.page('/version', TIMEOUT_MS));
  const all = Promise.all(pages).then((texts) => texts.find((text) => text !== undefined));
  const page = await Promise.race([all, ...pages.map(async (each) => (await each) ?? all)]);
  for (const gateway of gateways) gateway.close();
  return conflictWith(own, page ?? '');
}
