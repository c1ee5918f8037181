import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem } from '../base/index.ts';
import {
  clusterFolders,
  dataFoldersIn,
  refuseBrokerFolder,
  refuseClusterFolder,
  refuseFile,
  refuseSeparateMetadata,
} from './folders.ts';

const metaProperties = (nodeId: number): string =>
  `#\nversion=1\ncluster.id=4L6g3nShT-eMCtK--X86sw\nnode.id=${nodeId}\n`;

describe('the folders of a cluster on one machine', () => {
  test('are one for each broker and one for the controller', () => {
    expect(clusterFolders(new MemoryFileSystem(), '/data', 2)).toEqual({
      clusterId: undefined,
      controller: '/data/controller',
      brokers: [
        { nodeId: 1, folder: '/data/broker1' },
        { nodeId: 2, folder: '/data/broker2' },
      ],
    });
  });

  /** The data folder of a stopped single node. */
  const singleNode = (nodeId = 1): MemoryFileSystem => {
    const fs = new MemoryFileSystem();
    fs.makeDirectory('/data/orders-0');
    fs.replaceFile('/data/orders-0/00000000000000000000.log', 'records');
    fs.makeDirectory('/data/__cluster_metadata-0');
    fs.replaceFile('/data/__cluster_metadata-0/00000000000000000000.log', 'metadata');
    fs.replaceFile('/data/meta.properties', metaProperties(nodeId));
    return fs;
  };

  test('a single node becomes the first broker, and its metadata log that of the controller', () => {
    const fs = singleNode();
    expect(clusterFolders(fs, '/data', 3)).toMatchObject({ clusterId: '4L6g3nShT-eMCtK--X86sw' });
    expect(fs.readFile('/data/broker1/orders-0/00000000000000000000.log').toString()).toBe('records');
    expect(fs.readFile('/data/broker1/meta.properties').toString()).toBe(metaProperties(1));
    expect(fs.readFile('/data/controller/__cluster_metadata-0/00000000000000000000.log').toString()).toBe('metadata');
    expect(fs.list('/data').filter((name) => name !== '.lock')).toEqual(['broker1', 'controller']);
  });

  test('a single node with its metadata log in another folder is refused', () => {
    const fs = singleNode();
    refuseSeparateMetadata(fs, '/data', undefined);
    refuseSeparateMetadata(fs, '/data', '/data/');
    refuseSeparateMetadata(fs, '/data', '/metadata');
    fs.makeDirectory('/metadata/__cluster_metadata-0');
    expect(() => refuseSeparateMetadata(fs, '/data', '/metadata')).toThrow(
      'move /metadata/__cluster_metadata-0 there before you start it with --brokers',
    );
  });

  test('are separate data folders, which ottla log reads one after another', () => {
    const fs = singleNode();
    expect(dataFoldersIn(fs, '/data')).toEqual(['/data']);
    clusterFolders(fs, '/data', 1);
    expect(dataFoldersIn(fs, '/data')).toEqual(['/data/controller', '/data/broker1']);
  });

  test('the first broker keeps its node id, and the others follow it', () => {
    const { brokers } = clusterFolders(singleNode(7), '/data', 2);
    expect(brokers.map(({ nodeId }) => nodeId)).toEqual([7, 8]);
  });

  test('are refused by a single node, with the flag that opens them', () => {
    const fs = singleNode();
    refuseClusterFolder(fs, '/data');
    clusterFolders(fs, '/data', 3);
    expect(() => refuseClusterFolder(fs, '/data')).toThrow('start it with --brokers 1');
  });

  test('of a single broker are refused by a single node, with the flags that start all', () => {
    const fs = singleNode();
    clusterFolders(fs, '/data', 2);
    fs.replaceFile('/data/controller/meta.properties', metaProperties(3000));
    refuseBrokerFolder(fs, '/data');
    expect(() => refuseBrokerFolder(fs, '/data/broker1')).toThrow('start all with --brokers 1 --data-dir /data');
  });

  test('a move that a crash interrupted is completed by the next start', () => {
    const fs = singleNode();
    fs.makeDirectory('/data/controller');
    fs.makeDirectory('/data/broker1');
    fs.rename('/data/__cluster_metadata-0', '/data/controller/__cluster_metadata-0');
    clusterFolders(fs, '/data', 3);
    expect(fs.list('/data/broker1')).toEqual(['meta.properties', 'orders-0']);
  });

  test('a file in place of a folder is refused', () => {
    const fs = new MemoryFileSystem();
    fs.makeDirectory('/data');
    refuseFile(fs, '/data');
    refuseFile(fs, '/data/new');
    fs.replaceFile('/data/broker2', 'notes');
    expect(() => refuseFile(fs, '/data/broker2')).toThrow('/data/broker2 is a file, not a folder');
    expect(() => clusterFolders(fs, '/data', 2)).toThrow('/data/broker2 is a file, not a folder');
  });
});
