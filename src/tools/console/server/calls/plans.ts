import type { Handlers } from '../call.ts';
import { configPlanner } from '../plans/config.ts';
import {
  emptyingPlanner,
  groupDeletionPlanner,
  subjectDeletionPlanner,
  topicDeletionPlanner,
} from '../plans/deletions.ts';
import { resetPlanner } from '../plans/reset.ts';
import { skipPlanner } from '../plans/skip.ts';
import type { PlanCalls } from '../../api.ts';

export const planCalls: Handlers<keyof PlanCalls | 'confirm'> = {
  planReset: (session, input) => session.plans.plan(resetPlanner(session, input)),
  planSkip: (session, input) => session.plans.plan(skipPlanner(session, input)),
  planEmptyTopic: (session, input) => session.plans.plan(emptyingPlanner(session, input)),
  planDeleteTopic: (session, input) => session.plans.plan(topicDeletionPlanner(session, input)),
  planDeleteGroup: (session, input) => session.plans.plan(groupDeletionPlanner(session, input)),
  planDeleteSubject: (session, input) => session.plans.plan(subjectDeletionPlanner(session, input)),
  planConfig: (session, input) => session.plans.plan(configPlanner(session, input)),
  confirm: (session, input) => session.plans.confirm(input.text('planId')),
};
