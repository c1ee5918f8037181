/** Cases whose result does not depend on the broker. */
import { cases, type Case } from './case.ts';

const ID = 'MkU3OEVBNTcwNTJENDM2Qg';
const DIRECTORY_ID = /(?<=directory[. ]id[= ])[\w-]{22}/g;

const node = (directories: string, quorum = 'bootstrap.servers=localhost:9093'): string => `
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
controller.quorum.${quorum}
log.dirs=${directories.replace(/\w+/g, 'FOLDER/$&~')}
`;

const storage: Case[] = [
  ...cases('storage', 'random-uuid', { ignored: /^[\w-]{22}$/gm }),
  ...cases(
    'storage',
    `
    version-mapping
    version-mapping -r 3.3
    version-mapping -r3.9.1
    version-mapping --rel=4.0-IV1
    version-mapping -r 4.0-IV2
    version -r 4.1
    version-mapping -r 4.2-IV0
    version-mapping -r 4.4-IV0
    version-mapping -r 4.5
    feature-dependencies -f metadata.version=17 -f group.version=1 -f eligible.leader.replicas.version=1
    feature-dependencies -f group.version=7
    random-uuid more
    info
    nonsense`,
  ),
  ...cases(
    'storage',
    `
    info -c FOLDER/file~
    format -c FOLDER/file~ -t ${ID} --standalone
    format -c FOLDER/file~ -t ${ID} -f kraft.version=1
    format -c FOLDER/file~ -t ${ID} -r 3.9 -f eligible.leader.replicas.version=1
    format -c FOLDER/file~ -t ${ID} -S SCRAM-SHA-256=[name=a,password=b,iterations=1]
    format -c FOLDER/file~ -t ${ID} -r 4.0 -f transaction.version=1
    format -c FOLDER/file~ -t ${ID}
    format -gc FOLDER/file~ -t ${ID}
    format -gc FOLDER/file~ -t other
    info -c FOLDER/file~`,
    { file: node('a,b,c', 'voters=1@localhost:9093'), ignored: DIRECTORY_ID },
  ),
  ...cases(
    'storage',
    `
    format -c FOLDER/file~ -t ${ID}
    info -c FOLDER/file~
    format -c FOLDER/file~ -t ${ID} --standalone --ignore-formatted`,
    { file: node('d,a'), ignored: DIRECTORY_ID },
  ),
  ...cases(
    '',
    `
    storage format -c FOLDER/file~ -t ${ID} -I 1@localhost:9093:${ID},2@[::1]:9094:JEXY6aqzQY-32P5TStzaFg
    storage info -c FOLDER/file~
    metadata-quorum --command-config FOLDER/file~ add-controller --dry-run`,
    { file: node('e') },
  ),
  ...cases('storage', `format -c FOLDER/file~ -t ${ID} -N`, { file: node('f') }),
  ...cases('storage', '@FOLDER/file~', { file: 'version-mapping\n-r\n3.7\n' }),
];

export const offlineCases: readonly Case[] = [
  ...storage,
  ...cases(
    '',
    `
    topics --version
    topics --help
    topics --list --describe
    topics --create
    topics --list --topic
    topics --list --topic a --topic b
    topics --create --topic a --partitions x
    topics --create --topic a --partitions 0
    topics --create --topic a.b --replication-factor 40000
    topics --alter --topic a --partitions 2 --config a=b
    topics --list --topic (
    topics --list --command-config FOLDER/missing
    configs --describe
    configs --describe --topic a --broker 1
    configs --describe --broker x
    configs --alter --topic a --add-config cleanup.policy=compact,delete
    acls --add --topic a
    acls --add --group a --allow-principal User:a --operation Write
    consumer-groups --describe
    consumer-groups --list --state nonsense
    consumer-groups --validate-regex a.*
    consumer-groups --validate-regex [a
    console-consumer --topic a --offset 1
    console-consumer --topic a --partition 0 --group g
    console-consumer --topic a --from-beginning --command-property auto.offset.reset=latest
    get-offsets --time soon
    metadata-quorum describe
    metadata-quorum remove-controller -i 5 -d ${ID} --dry-run --unregister`,
  ),
  ...cases('topics', '--lis\n--list --zookeeper localhost:2181', { says: 'is not a recognized option' }),
  ...cases('console-producer', '--sync', { says: 'Missing required argument "[topic]"' }),
];
