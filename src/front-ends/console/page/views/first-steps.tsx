import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Status } from '../../api.ts';
import { useAllowed } from '../calls.ts';
import { Choice, Snippet } from '../parts/code.tsx';
import { Button } from '../parts/layout.tsx';
import { openNewTopic } from './topics.tsx';

const examples = (servers: string) =>
  ({
    Ottla: `echo 'Hello' | ottla produce greetings -b ${servers}`,
    kcat: `echo 'Hello' | kcat -P -t greetings -b ${servers}`,
    'Node.js': `import { Kafka } from 'kafkajs';

const producer = new Kafka({ brokers: ${JSON.stringify(servers.split(',')).replaceAll('"', "'")} }).producer();
await producer.connect();
await producer.send({ topic: 'greetings', messages: [{ value: 'Hello' }] });
await producer.disconnect();`,
    Python: `from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": "${servers}"})
producer.produce("greetings", "Hello")
producer.flush()`,
    Java: `Map<String, Object> config = Map.of("bootstrap.servers", "${servers}");
try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
  producer.send(new ProducerRecord<>("greetings", "Hello"));
}`,
  }) as const;

type Language = keyof ReturnType<typeof examples>;

/** Shown while the user sees no topic. */
export function FirstSteps({
  status: { bootstrapServers, isSecured },
  isLimited,
}: {
  readonly status: Status;
  /** Whether ACLs can hide topics. */
  readonly isLimited: boolean;
}): JSX.Element {
  const [language, setLanguage] = useState<Language>('Ottla');
  const may = useAllowed('topics');
  const all = examples(bootstrapServers);
  return (
    <section class="card first-steps">
      <h2>Send your first record</h2>
      <p>
        {isLimited ? 'The cluster has no topic that you may see.' : 'The cluster is ready and has no topics yet.'} This
        page changes as soon as there is one.
      </p>
      <ol>
        <li>
          <h3>Point any Kafka client at this address</h3>
          <Snippet text={bootstrapServers} what="the address" />
          {isSecured && (
            <p>
              Clients also need the settings for TLS or SASL. With <code>--secure</code>, they are in the folder{' '}
              <code>ottla-security</code>.
            </p>
          )}
        </li>
        <li>
          <h3>Produce a record</h3>
          <Choice label="Client" choices={Object.keys(all) as Language[]} value={language} onChange={setLanguage} />
          <Snippet text={all[language]} what="the example" />
        </li>
        {may('createTopic') && (
          <li>
            <h3>Or start here</h3>
            <Button kind="primary" icon="plus" label="New topic" onClick={openNewTopic} />
          </li>
        )}
      </ol>
    </section>
  );
}
