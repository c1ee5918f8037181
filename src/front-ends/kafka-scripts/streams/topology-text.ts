/** A topology as `Topology.describe()` of Kafka Streams prints it. */
import type { StreamsGroupDetails } from '../../../client/index.ts';

type Topology = NonNullable<StreamsGroupDetails['topologyDescription']>;
type Node = Topology['subtopologies'][number]['nodes'][number];

const SOURCE = 1;
const SINK = 3;

const sorted = (names: readonly string[]): string => names.toSorted().join(', ');

function nodeLines(node: Node, all: readonly Node[]): string[] {
  const { name, nodeType, sourceTopics, sinkTopic, stores, successors } = node;
  const predecessors = all.filter((other) => other.successors.includes(name)).map((other) => other.name);
  const to = `      --> ${sorted(successors) || 'none'}`;
  const from = `      <-- ${sorted(predecessors) || 'none'}`;
  if (nodeType === SOURCE) return [`    Source: ${name} (topics: [${sorted(sourceTopics)}])`, to];
  if (nodeType === SINK) return [`    Sink: ${name} (topic: ${sinkTopic})`, from];
  return [`    Processor: ${name} (stores: [${sorted(stores)}])`, to, from];
}

export function topologyLines({ subtopologies, globalStores }: Topology): string[] {
  const parts = [
    ...subtopologies.map(({ subtopologyId, nodes }) => ({ title: subtopologyId, nodes })),
    ...globalStores.map(({ source, processor }, index) => ({
      title: `${subtopologies.length + index} for global store (will not generate tasks)`,
      nodes: [source, processor],
    })),
  ];
  return [
    'Topologies:',
    ...parts.flatMap(({ title, nodes }, index) => [
      `${index === 0 ? '   ' : '  '}Sub-topology: ${title}`,
      ...nodes.flatMap((node) => nodeLines(node, nodes)),
      '',
    ]),
  ];
}
