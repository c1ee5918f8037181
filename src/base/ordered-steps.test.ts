import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { FileError } from './file-system.ts';
import { OrderedSteps, type DiskSteps } from './ordered-steps.ts';

/** Jobs with one sync between two changes. The test ends their asynchronous syncs. */
class Jobs {
  readonly events: string[] = [];
  readonly failures: unknown[] = [];
  readonly steps = new OrderedSteps((error) => this.failures.push(error));
  readonly syncs: { readonly done: () => void; readonly failed: (error: Error) => void }[] = [];

  *job(name: string): DiskSteps {
    this.events.push(`${name} starts`);
    yield {
      sync: () => void this.events.push(`${name} blocks`),
      syncLater: () => new Promise((done, failed) => this.syncs.push({ done, failed })),
    };
    this.events.push(`${name} ends`);
  }
}

describe('ordered steps', () => {
  test('start a job after the one before it, and go on after each sync', async () => {
    const jobs = new Jobs();
    for (const name of ['a', 'b']) void jobs.steps.add(jobs.job(name));
    await turn();
    expect(jobs.events).toEqual(['a starts']);
    jobs.syncs[0]?.done();
    await turn();
    expect(jobs.events).toEqual(['a starts', 'a ends', 'b starts']);
  });

  test('block for a release only up to the last holding job, and ignore the late result of a repeated sync', async () => {
    const jobs = new Jobs();
    void jobs.steps.hold(jobs.job('a'));
    void jobs.steps.add(jobs.job('b'));
    jobs.steps.release();
    jobs.syncs[0]?.failed(new Error('the file is closed'));
    await turn();
    expect([jobs.events, jobs.failures]).toEqual([['a starts', 'a blocks', 'a ends', 'b starts'], []]);
    expect([jobs.steps.released, jobs.steps.settled !== undefined]).toEqual([undefined, true]);
  });

  test('report lost writes although the repeated sync has succeeded', async () => {
    const jobs = new Jobs();
    void jobs.steps.add(jobs.job('a'));
    jobs.steps.finish();
    const failure = new FileError('EIO', 'sync', 'a');
    jobs.syncs[0]?.failed(failure);
    await turn();
    expect(jobs.failures).toEqual([failure]);
  });

  test('run no step after a failed sync, and end all waits', async () => {
    const jobs = new Jobs();
    const ended = ['a', 'b'].map((name) => jobs.steps.add(jobs.job(name)));
    const failure = new Error('the disk is gone');
    jobs.syncs[0]?.failed(failure);
    await Promise.all([...ended, turn().then(() => jobs.steps.add(jobs.job('c')))]);
    expect([jobs.events, jobs.failures]).toEqual([['a starts'], [failure]]);
  });
});
