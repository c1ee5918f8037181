/**
 * StreamsGroupTopologyDescriptionUpdate v0: Apache Kafka passes the description to a Java plug-in, and answers as here if it
 * has none, which is its default. Members send it only if a heartbeat response asks for it.
 */
import { ErrorCode } from '../../wire/index.ts';
import { StreamsGroupTopologyDescriptionUpdate } from '../../wire/messages/index.ts';
import { streamsDisabled, type StreamsProtocol } from '../coordinators/streams-protocol.ts';
import { route, type Route } from '../route.ts';

const NO_PLUGIN = {
  errorCode: ErrorCode.UNSUPPORTED_VERSION,
  errorMessage: 'The broker has no streams group topology description plugin configured.',
};

export function streamsGroupTopologyDescriptionUpdate(services: StreamsProtocol): Route {
  return route(
    StreamsGroupTopologyDescriptionUpdate,
    { versions: [0, 0] },
    () => streamsDisabled(services) ?? NO_PLUGIN,
  );
}
