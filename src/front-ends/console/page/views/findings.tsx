import type { JSX } from 'preact';
import { SLOW_MS, useCall } from '../calls.ts';
import { zonedSecond } from '../format.ts';
import { Card } from '../parts/layout.tsx';
import { Loaded, Notice } from '../parts/states.tsx';

export const Findings = (): JSX.Element => (
  <Card title="Findings">
    <Loaded from={useCall('findings', {}, SLOW_MS)}>
      {(findings) => (
        <>
          {findings.length === 0 && (
            <p class="inset muted">No findings. What clients do that would hurt in production appears here.</p>
          )}
          {findings.map(({ kind, severity, message, fix, count, at, client }) => (
            <Notice key={`${kind} ${client?.id} ${message}`} tone={severity === 'error' ? 'bad' : 'warn'}>
              <strong>{kind}</strong>
              {client !== null && `, client ${JSON.stringify(client.id)}`}
              {count > 1 && `, ${count} times`}
              {at !== null && `, ${count > 1 ? 'last ' : ''}at ${zonedSecond(Date.parse(at))}`}
              <div>{message}</div>
              <div>Fix: {fix}</div>
            </Notice>
          ))}
        </>
      )}
    </Loaded>
  </Card>
);
