import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Status } from '../api.ts';
import { call, LIVE_MS, refresh, SESSION, useCall } from './calls.ts';
import { openPalette, sectionsOf } from './palette.tsx';
import { Field, Form, hasDialog } from './parts/dialog.tsx';
import { Icon } from './parts/icon.tsx';
import { Badge, Button, Page } from './parts/layout.tsx';
import { Empty, Notice, Problem, sentence } from './parts/states.tsx';
import { Toast } from './parts/toast.tsx';
import { link, useRoute, type Route } from './route.ts';
import { switchTheme } from './theme.ts';
import { AccessPage } from './views/access.tsx';
import { ClientsPage } from './views/clients.tsx';
import { ConnectorPage, ConnectorsPage } from './views/connect.tsx';
import { ControlPage } from './views/control.tsx';
import { GroupPage } from './views/group.tsx';
import { GroupsPage } from './views/groups.tsx';
import { BrokerPage, OverviewPage } from './views/overview.tsx';
import { SubjectPage, SubjectsPage } from './views/schemas.tsx';
import { SearchPage } from './views/search.tsx';
import { TopicPage } from './views/topic.tsx';
import { TopicsPage } from './views/topics.tsx';
import { TransactionsPage } from './views/transactions.tsx';

export function App(): JSX.Element {
  const { data: status, failure } = useCall('status', {});
  return (
    <>
      {status === undefined ? (
        failure && (
          <main class="alone">
            <Problem failure={failure} />
          </main>
        )
      ) : status.needsSignIn ? (
        <SignIn status={status} />
      ) : (
        <Shell status={status} />
      )}
      <Toast />
    </>
  );
}

function SignIn({ status }: { readonly status: Status }): JSX.Element {
  useLayoutEffect(() => document.querySelector('input')?.focus(), []);
  return (
    <main class="alone">
      <div class="card sign-in">
        <img src="icon.svg" alt="" />
        <h1>Sign in</h1>
        <p>
          Use your Kafka account on <code>{status.bootstrapServers.split(',')[0]}</code>. The console has the rights of
          that user.
        </p>
        <p>
          If Ottla was started with <code>--secure</code>, the user is <code>admin</code>. The password is in{' '}
          <code>client.properties</code> in the folder of that flag, by default <code>ottla-security</code>.
        </p>
        <Form
          action="Sign in"
          canCancel={false}
          run={async ({ text }) => {
            localStorage.setItem(
              SESSION,
              (await call('signIn', { user: text('user'), password: text('password') })).token,
            );
            refresh();
            return undefined;
          }}
        >
          <Field label="User" name="user" autocomplete="username" required />
          <Field label="Password" name="password" type="password" autocomplete="current-password" required />
        </Form>
      </div>
    </main>
  );
}

function signOut(): void {
  const forget = (): void => {
    localStorage.removeItem(SESSION);
    refresh();
  };
  call('signOut', {}).then(forget, forget);
}

function useShortcuts(status: Status): void {
  useLayoutEffect(() => {
    const pressed = (event: KeyboardEvent): void => {
      if (hasDialog()) return;
      const isTyping = (event.target as Element).matches('input, textarea, select');
      if (event.key === 'k' && (event.ctrlKey || event.metaKey)) openPalette(status);
      else if (event.key === '/' && !isTyping) document.querySelector<HTMLElement>('main [type=search]')?.focus();
      else if (event.key === 'ArrowDown' && (event.target as Element).matches('[type=search]'))
        document.querySelector<HTMLElement>('main td:first-child > a')?.focus();
      else return;
      event.preventDefault();
    };
    addEventListener('keydown', pressed);
    return () => removeEventListener('keydown', pressed);
  }, [status]);
}

function Shell({ status }: { readonly status: Status }): JSX.Element {
  const route = useRoute();
  const { failure } = useCall('ping', {}, LIVE_MS);
  const main = useRef<HTMLElement>(null);
  const [first = '', name] = route.path;
  const section = first === '' || first === 'brokers' ? 'overview' : first;
  const page = JSON.stringify([first, name]);
  useShortcuts(status);
  const shown = useRef(page);
  useLayoutEffect(() => {
    if (shown.current !== page) main.current?.focus();
    shown.current = page;
  }, [page]);
  return (
    <div class="shell">
      <button class="skip" onClick={() => main.current?.focus()}>
        Skip to the content
      </button>
      <aside class="side" aria-label="Console">
        <a class="brand" href={link([])}>
          <img src="icon.svg" alt="" />
          Ottla
          {status.isReadOnly && <Badge>Read-only</Badge>}
        </a>
        <button class="jump" onClick={() => openPalette(status)}>
          <Icon name="search" /> <span>Go to…</span>{' '}
          <kbd aria-hidden="true">{/Mac/.test(navigator.userAgent) ? '⌘K' : 'Ctrl K'}</kbd>
        </button>
        <nav aria-label="Sections">
          {sectionsOf(status).map(([each, label]) => (
            <a key={each} href={link([each])} aria-current={each === section ? 'page' : undefined}>
              <Icon name={each} />
              <span>{label}</span>
            </a>
          ))}
        </nav>
        <div class="account">
          <span class={`dot ${failure ? 'bad' : 'good'}`} />
          <span title={status.bootstrapServers}>{status.user ?? status.bootstrapServers.split(',')[0]}</span>
          <Button kind="icon" icon="theme" label="Switch between light and dark" onClick={switchTheme} />
          {status.user !== null && localStorage.getItem(SESSION) !== null && (
            <Button kind="icon" icon="out" label="Sign out" onClick={signOut} />
          )}
        </div>
      </aside>
      <main ref={main} tabIndex={-1}>
        {failure?.kind === 'gone' && (
          <Notice tone="bad">
            <strong>No broker answers.</strong> The console keeps trying. {sentence(failure.message)}
          </Notice>
        )}
        <View key={page} route={route} status={status} />
      </main>
    </div>
  );
}

function View({ route: { path }, status }: { readonly route: Route; readonly status: Status }): JSX.Element {
  const [section, name, tab] = path;
  switch (section) {
    case '':
    case 'overview':
      return <OverviewPage status={status} />;
    case 'brokers':
      return <BrokerPage id={name ?? ''} />;
    case 'topics':
      return name ? <TopicPage topic={name} tab={tab ?? 'records'} /> : <TopicsPage />;
    case 'groups':
      return name === undefined ? <GroupsPage /> : <GroupPage id={name} tab={tab ?? 'lag'} />;
    case 'transactions':
      return <TransactionsPage />;
    case 'schemas':
      return name ? <SubjectPage subject={name} /> : <SubjectsPage />;
    case 'connect':
      return name ? <ConnectorPage name={name} tab={tab ?? 'tasks'} /> : <ConnectorsPage />;
    case 'access':
      return <AccessPage tab={name ?? 'users'} />;
    case 'search':
      return <SearchPage />;
    case 'clients':
      return <ClientsPage />;
    case 'control':
      return <ControlPage />;
    default:
      return (
        <Page title="Not found">
          <Empty title="The console has no such page" icon="search" />
        </Page>
      );
  }
}
