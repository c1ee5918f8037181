import type { Command, Option } from 'commander';

/** In the order of the help. A flag belongs to the first heading that fits it. */
const GROUPS: readonly (readonly [heading: string, flags: RegExp])[] = [
  [
    'Common options:',
    /^--(detach|port|data-dir|memory|brokers|topics|contents|compose|containers|secure|config|as|help)$/,
  ],
  ['The broker:', /^--(host|from|remote-storage|properties|acls|user|strict|no-project-file)$/],
  ['Compose and Testcontainers:', /^--(with-services|build|images|kafka-image)$/],
  ['Compatibility:', /^--(matrix|no-matrix|sign-in|junit|summary|coverage)$/],
  ['Findings:', /findings|baseline|evidence/],
  ['Schema registry and metrics:', /schema-registry|metrics/],
  ['Web console:', /console/],
  ['HTTP proxy:', /proxy/],
  ['Log:', /\blog\b/],
  ['Tests:', /./],
];

const groupOf = ({ long = '' }: Option): number => GROUPS.findIndex(([, flags]) => flags.test(long));

/** For `start` and `run`. */
export function groupFlags(command: Command): Command {
  return command.configureHelp({
    groupItems: <Item extends Command | Option>(_all: Item[], visible: Item[]): Map<string, Item[]> =>
      Map.groupBy(
        visible.toSorted((one, other) => groupOf(one as Option) - groupOf(other as Option)),
        (item) => GROUPS[groupOf(item as Option)]?.[0] ?? '',
      ),
  });
}
