import { expect, test } from '@jest/globals';
import { silentLogger, SimulatedClock } from '../../base/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource, Acls, emptyImage } from '../../metadata/index.ts';
import { Authorizer } from '../../security/authorization/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import { etcdRoutes } from '../etcd-routes.ts';
import { describeControllers } from '../handlers/describe-cluster.ts';
import { authorized } from './index.ts';

const CONTROLLERS = 2;

test.each([
  ['Describe', ErrorCode.CLUSTER_AUTHORIZATION_FAILED, []],
  ['Alter', ErrorCode.NONE, [{ brokerId: 1, host: 'node-1', port: 9093, rack: null }]],
] as const)("a controller's listener answers DescribeCluster only with Alter: %s", (operation, error, nodes) => {
  const acl = {
    ...{ resourceType: AclResource.Cluster, resourceName: 'kafka-cluster', patternType: AclPattern.literal },
    ...{ principal: 'User:ann', host: '*', operation: AclOperation[operation], permissionType: AclPermission.allow },
  };
  const acls = Acls.EMPTY.with([['1', acl]]);
  const image = () => emptyImage('a cluster');
  const [route] = authorized(
    [describeControllers({ nodeId: 1, image, address: () => ({ host: 'node-1', port: 9093 }) })],
    {
      authorizer: new Authorizer(() => acls, { superUsers: new Set(), allowsWithoutAcl: false }),
      ...{ image, createsMissing: () => false, deletesTopics: () => true, isController: true },
      ...{ clock: new SimulatedClock(), logger: silentLogger, logsAllowed: () => false },
    },
  );
  const principal = { type: 'User', name: 'ann' };
  const connection = new ConnectionContext({ id: 1, listener: 'CONTROLLER', clientAddress: '10.0.0.1', principal });
  const context = { version: 2, clientId: null, connection, maxReplyBytes: Infinity };
  const request = { includeClusterAuthorizedOperations: true, endpointType: CONTROLLERS, includeFencedBrokers: false };
  expect(route?.handle(request, context, route.preparation(request, context))).toMatchObject({
    errorCode: error,
    brokers: nodes,
  });
});

test.each([
  ['ann', -1, ErrorCode.CLUSTER_AUTHORIZATION_FAILED],
  ['ann', 0, ErrorCode.NONE],
  ['admin', -1, ErrorCode.NONE],
  ['ANONYMOUS', -1, ErrorCode.NONE],
])(
  'if everyone is allowed without ACLs, etcd gives %s at the metadata offset %i the error %i',
  (name, offset, errorCode) => {
    const served = (): never => ({ errorCode: ErrorCode.NONE }) as never;
    const image = () => ({ ...emptyImage(''), position: { offset, epoch: 0 } });
    const routes = authorized(etcdRoutes({ manage: served, tunnel: served }), {
      authorizer: new Authorizer(() => Acls.EMPTY, { superUsers: new Set(['User:admin']), allowsWithoutAcl: true }),
      ...{ image, createsMissing: () => false, deletesTopics: () => true, isController: true },
      ...{ clock: new SimulatedClock(), logger: silentLogger, logsAllowed: () => false },
    });
    const principal = { type: 'User', name };
    const connection = new ConnectionContext({ id: 1, listener: 'CONTROLLER', clientAddress: '10.0.0.1', principal });
    const context = { version: 0, clientId: null, connection, maxReplyBytes: Infinity };
    const responses = routes.map((route) => route.handle({}, context, route.preparation({}, context)));
    expect(responses).toMatchObject([{ errorCode }, { errorCode }]);
  },
);
