export { canonicalHostName } from './canonical-name.ts';
export { connectTcp, type Address, type Connect, type Link, type LinkEvents } from './connect.ts';
export { lookUpName } from './name-lookup.ts';
export { Frames } from './frames.ts';
export { NodeClient, type NodeClientOptions } from './node-client.ts';
export { NodeUnavailableError, unlessUnavailable, type UnavailableReason } from './node-unavailable-error.ts';
export { Peers, type PeersOptions } from './peers.ts';
export { PortForwarder } from './port-forwarder.ts';
export { portState } from './port-state.ts';
