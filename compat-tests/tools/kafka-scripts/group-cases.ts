/** Cases for the scripts about share and streams groups. preparing.ts creates the groups. */
import { cases, type Case } from './case.ts';

const REASON = /(?<=due to ).*/g;

const allKinds = cases(
  'groups',
  `
  --list
  --list --consumer
  --list --share
  --list --streams
  --list --group-type CLASSIC --protocol consumer
  --list --protocol=
  --list --group-type unknown
  --list --share --streams
  --share`,
  { isUnordered: true },
);

const share: Case[] = [
  ...cases(
    'share-groups',
    `
    --list
    --list --state
    --list --state EMPTY,dead
    --list --state Assigning
    --describe --group workers
    --describe --group workers --offsets --verbose
    --describe --group workers --members
    --describe --all-groups --members --verbose
    --describe --group workers --state
    --describe --group workers --state --verbose
    --describe --group nothing
    --describe --group idle
    --reset-offsets --group workers --all-topics --to-latest --execute
    --reset-offsets --group w~ --topic orders --to-earliest
    --reset-offsets --group w~ --topic orders --dry-run
    --reset-offsets --group w~ --topic orders --shift-by 1 --dry-run
    --reset-offsets --group w~ --topic orders:1,2 --topic numbers --to-offset 1 --execute
    --reset-offsets --group w~ --all-topics --to-current --dry-run --export
    --reset-offsets --group w~ --all-topics --to-datetime 2999-01-01T00:00:00.000 --dry-run
    --reset-offsets --group w~ --from-file FOLDER/file~ --execute
    --describe --group w~ --verbose
    --describe --group w~ --members
    --delete-offsets --group w~ --topic orders --topic nothing
    --delete-offsets --group workers --topic payments
    --delete-offsets --group nothing --topic payments
    --delete-offsets --group w~ --topic numbers
    --describe --group w~
    --reset-offsets --group w~ --all-topics --to-latest --dry-run
    --delete --group w~ --group workers --group idle`,
    { file: 'orders,1,0\nnumbers,0,99\n' },
  ),
  ...cases('share-groups --reset-offsets --to-latest --execute --group', 'w~ --topic nothing\nidle --topic orders', {
    ignored: REASON,
  }),
];

const streams: Case[] = [
  ...cases(
    'streams-groups',
    `
    --list
    --list --state
    --list --state stable,NotReady
    --describe --group shop
    --describe --group shop --verbose
    --describe --group shop --members
    --describe --group shop --members --verbose
    --describe --all-groups --state
    --describe --group shop --state --verbose
    --describe --group shop --topology
    --describe --group s~
    --describe --group nothing
    --reset-offsets --group shop --all-input-topics --to-latest --execute
    --reset-offsets --group s~ --all-input-topics --to-latest
    --reset-offsets --group s~ --input-topic orders:1,2 --shift-by -1 --execute
    --reset-offsets --group s~ --input-topic payments --to-earliest --dry-run
    --reset-offsets --group s~ --all-input-topics --to-current --dry-run --export
    --reset-offsets --group s~ --from-file FOLDER/file~ --dry-run
    --reset-offsets --group s~ --all-input-topics --by-duration P1D --execute --delete-internal-topic nothing
    --delete-offsets --group s~ --input-topic orders:1 --input-topic nothing
    --delete-offsets --group s~ --all-input-topics
    --delete --group s~ --group shop --group idle --delete-all-internal-topics
    --list --execute`,
    { file: 'orders,1,0\n' },
  ),
  ...cases('topics', '--list --topic s~-.*'),
];

const application: Case[] = [
  ...cases('topics --create --topic', 'app~-a-changelog\napp~-b-repartition\napp~-output'),
  ...cases(
    'streams-application-reset --application-id',
    `
    app~ --dry-run
    app~ --input-topics numbers,nothing --intermediate-topics payments --dry-run
    app~ --input-topics numbers --shift-by -1 --dry-run
    app~ --input-topics orders --to-offset 2 --dry-run
    app~ --input-topics numbers --to-datetime 2999-01-01T00:00:00.000 --dry-run
    app~ --input-topics numbers --from-file FOLDER/file~ --dry-run
    app~ --input-topics numbers --to-latest --to-earliest
    app~ --internal-topics app~-output
    app~ --input-topics numbers --to-offset 1 --internal-topics app~-a-changelog
    app~ --input-topics numbers --shift-by 1
    classic --input-topics numbers
    busy~ --input-topics numbers --force`,
    { file: 'numbers,0,2\n' },
  ),
  ...cases('', 'topics --list --topic app~-.*\nconsumer-groups --describe --group app~ --group busy~'),
  ...cases('consumer-groups', '--delete --group app~ --group busy~'),
];

export const groupCases: readonly Case[] = [allKinds, share, streams, application].flat();
