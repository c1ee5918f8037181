import { render, type ComponentChildren, type JSX } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { failureOf, refresh } from '../calls.ts';
import { Button, type Parent } from './layout.tsx';
import { Notice, sentence } from './states.tsx';
import { toast } from './toast.tsx';

/** Shows a modal dialog until Escape, `closeDialog` or another view. The browser keeps the focus in it, and returns it. */
export function openDialog(label: string, content: JSX.Element, style = ''): void {
  const dialog = document.body.appendChild(document.createElement('dialog'));
  const close = (): void => dialog.close();
  dialog.className = style;
  dialog.ariaLabel = label;
  dialog.addEventListener('close', () => {
    removeEventListener('hashchange', close);
    render(null, dialog);
    dialog.remove();
  });
  addEventListener('hashchange', close);
  render(
    <>
      {style !== 'palette' && <h2>{label}</h2>}
      {content}
    </>,
    dialog,
  );
  dialog.showModal();
}

/** A closed dialog stays in the document until its event `close`. */
const shownDialog = (): HTMLDialogElement | null => document.querySelector('dialog[open]');

export const hasDialog = (): boolean => shownDialog() !== null;
export const closeDialog = (): void => shownDialog()?.close();

export interface Values {
  readonly text: (name: string) => string;
  /** Undefined for an empty field. */
  readonly number: (name: string) => number | undefined;
  readonly all: (name: string) => string[];
  readonly data: FormData;
}

export function valuesOf(form: HTMLFormElement): Values {
  const data = new FormData(form);
  const all = (name: string): string[] => data.getAll(name).filter((each) => typeof each === 'string');
  const text = (name: string): string => all(name)[0] ?? '';
  return { data, all, text, number: (name) => (text(name) === '' ? undefined : Number(text(name))) };
}

interface FormProps extends Parent {
  readonly action: string;
  readonly isDangerous?: boolean;
  readonly isBlocked?: boolean;
  /** The message of a failure that the children show, so that the form does not repeat it. */
  readonly shownError?: string | undefined;
  /** Resolves to the confirmation, or to undefined if the form stays open. */
  readonly run: (values: Values) => Promise<string | undefined>;
  readonly onInput?: (values: Values) => void;
  /** Like `onInput`, and also after each rendering, which can add a field with an initial value. */
  readonly onValues?: (values: Values) => void;
  /** False outside a dialog. */
  readonly canCancel?: boolean;
  /** Whether `run` stops when the dialog closes. Otherwise the dialog stays until `run` has ended. */
  readonly canStop?: boolean;
}

/** Runs an action, and shows its error beside the input that caused it. */
export function Form({
  action,
  isDangerous,
  isBlocked = false,
  shownError,
  run,
  onInput,
  onValues,
  canCancel = true,
  canStop = false,
  children,
}: FormProps): JSX.Element {
  const [state, setState] = useState<{ readonly isBusy?: true; readonly error?: string }>({});
  const element = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => void (element.current && onValues?.(valuesOf(element.current))));
  const isLocked = state.isBusy === true && !canStop;
  useLayoutEffect(() => {
    element.current?.closest('dialog')?.setAttribute('closedby', isLocked ? 'none' : 'closerequest');
  }, [isLocked]);
  const submit = async (form: HTMLFormElement): Promise<void> => {
    setState({ isBusy: true });
    try {
      const done = await run(valuesOf(form));
      setState({});
      if (done === undefined) return;
      form.closest('dialog')?.close();
      toast(done);
      refresh();
    } catch (error) {
      setState({ error: failureOf(error).message });
      // Another view closes a dialog in any case.
      if (!form.isConnected && !canStop) toast(`${action}: ${sentence(failureOf(error).message)}`);
    }
  };
  return (
    <form
      class="form"
      ref={element}
      onInput={({ currentTarget }) => {
        // The error was about the earlier input.
        if (state.error !== undefined) setState({});
        (onInput ?? onValues)?.(valuesOf(currentTarget));
      }}
      onSubmit={(event) => {
        event.preventDefault();
        if (state.isBusy !== true && !isBlocked) void submit(event.currentTarget);
      }}
    >
      {children}
      {state.error !== undefined && state.error !== shownError && <Notice tone="bad">{sentence(state.error)}</Notice>}
      <div class="actions">
        {canCancel && <Button label="Cancel" disabled={isLocked} onClick={closeDialog} />}
        <button
          class={isDangerous === true ? 'is-dangerous' : 'is-primary'}
          disabled={isBlocked}
          aria-busy={state.isBusy}
          // The action of the first click of a double click can have ended before the second.
          onClick={(event) => event.detail > 1 && event.preventDefault()}
        >
          {action}
        </button>
      </div>
    </form>
  );
}

/** Asks before an action that cannot be undone. */
export function confirm(action: string, text: ComponentChildren, run: () => Promise<string>): void {
  openDialog(
    action,
    <Form action={action} isDangerous run={run}>
      <div class="question">{text}</div>
    </Form>,
  );
}

interface FieldProps {
  readonly label: string;
  readonly name: string;
  readonly initial?: string | number | undefined;
  readonly hint?: string | undefined;
  readonly placeholder?: string;
  readonly required?: boolean;
  readonly type?: 'text' | 'number' | 'password' | 'datetime-local' | 'file';
  /** Makes it a text area. */
  readonly rows?: number;
  /** Makes it a list: of values, or of labels by value. */
  readonly choices?: readonly string[] | Readonly<Record<string, string>>;
  readonly suggestions?: readonly string[] | undefined;
  readonly autocomplete?: 'username' | 'current-password' | 'new-password';
}

export function Field({
  label,
  hint,
  initial,
  rows,
  choices,
  suggestions,
  type = 'text',
  autocomplete,
  ...rest
}: FieldProps): JSX.Element {
  const id = `field-${rest.name}-${useId()}`;
  const shared = { ...rest, id, 'aria-describedby': hint && `${id}-hint` };
  const text = { ...shared, spellcheck: false, ...(initial !== undefined && { defaultValue: String(initial) }) };
  const options =
    choices && Object.entries(choices).map(([key, title]) => [Array.isArray(choices) ? title : key, title]);
  // The options must be made once, or each rendering would select the initial one again.
  const [list] = useState(() =>
    options?.map(([value, title]) => (
      <option key={value} value={value} selected={value === initial}>
        {title}
      </option>
    )),
  );
  const input = {
    ...text,
    type,
    autocomplete: autocomplete ?? 'off',
    step: type === 'number' ? 'any' : 1,
    list: suggestions && `${id}-list`,
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {list ? (
        <select {...shared}>{list}</select>
      ) : rows === undefined ? (
        <input {...(input as object)} />
      ) : (
        <textarea {...text} rows={rows} />
      )}
      {suggestions && (
        <datalist id={`${id}-list`}>
          {suggestions.map((each) => (
            <option key={each} value={each} />
          ))}
        </datalist>
      )}
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}
