import { expect, test } from '@jest/globals';
import { ZERO_UUID } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { Persister } from '../state/persister.ts';
import { EMPTY_RESULT } from '../state/state-requests.ts';
import { StoredState } from './stored-state.ts';

test.each([
  [10, ErrorCode.NONE],
  [0, ErrorCode.NOT_LEADER_OR_FOLLOWER],
])(
  'if a coordinator without state ids has offset %i of a state that was loaded at 10, a write gets code %i',
  async (startOffset, errorCode) => {
    const persister: Persister = { request: () => Promise.resolve({ ...EMPTY_RESULT, startOffset }) };
    const loaded = { ...EMPTY_RESULT, startOffset: 10 };
    const state = new StoredState(
      persister,
      { groupId: 'workers', topicId: ZERO_UUID, partition: 0 },
      loaded,
      () => {},
    );
    void state.check();
    expect(await state.write(loaded)).toMatchObject({ errorCode });
  },
);
