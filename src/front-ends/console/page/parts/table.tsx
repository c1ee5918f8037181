import { elementScroll, observeElementOffset, observeElementRect, Virtualizer } from '@tanstack/virtual-core';
import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { count as whole } from '../format.ts';
import { go } from '../route.ts';

/** As in the style sheet. */
const ROW_PX = 38;
/** Of a longer table, only the visible rows are in the document. */
const MAX_PLAIN_ROWS = 100;
const NAME_END_LENGTH = 20;

export interface Column<T> {
  readonly title: string;
  readonly cell: (row: T) => ComponentChildren;
  readonly sort?: (row: T) => string | number | null;
  /** In rem. Columns without a width share the rest. */
  readonly width?: number;
  /** `number` is aligned right; `extra` is left out of a narrow table; `minor` also of a half-wide one; `actions` has a title only for screen readers. */
  readonly style?: 'number' | 'extra' | 'number extra' | 'number minor' | 'actions';
}

/** A sortable column of numbers. */
interface Figures<T> extends Pick<Column<T>, 'title' | 'width' | 'style'> {
  readonly figure: (row: T) => number | null | undefined;
  readonly format?: (value: number | null | undefined) => string;
}

const asColumn = <T,>({ figure, format = whole, ...rest }: Figures<T>): Column<T> => ({
  cell: (row) => format(figure(row)),
  sort: (row) => figure(row) ?? null,
  width: 6.5,
  style: 'number',
  ...rest,
});

interface TableProps<T> {
  readonly label: string;
  readonly rows: readonly T[];
  readonly columns: readonly (Column<T> | Figures<T>)[];
  readonly keyOf: (row: T) => string | number;
  /** Makes the first cell a link, which a click on the row follows. */
  readonly href?: (row: T) => string;
  readonly classOf?: (row: T) => string;
  /** For rows with many elements: only the visible ones are in the document, however few there are. */
  readonly isHeavy?: boolean;
  readonly empty: ComponentChildren;
}

let collator: Intl.Collator | undefined;

function compare(one: string | number | null, other: string | number | null): number {
  if (typeof one === 'string' && typeof other === 'string')
    return (collator ??= new Intl.Collator('en', { numeric: true })).compare(one, other);
  return Number(one ?? -1) - Number(other ?? -1);
}

export function Table<T>(props: TableProps<T>): JSX.Element {
  return props.rows.length === 0 ? <>{props.empty}</> : <Rows {...props} />;
}

function Rows<T>({ label, rows, columns: given, keyOf, href, classOf, isHeavy }: TableProps<T>): JSX.Element {
  const columns = given.map((each) => ('figure' in each ? asColumn(each) : each));
  const [order, setOrder] = useState<{ readonly title: string; readonly sign: number }>();
  const sorted = useMemo(() => {
    const sort = columns.find(({ title }) => title === order?.title)?.sort;
    return sort && order ? rows.toSorted((one, other) => order.sign * compare(sort(one), sort(other))) : rows;
  }, [rows, order]);
  const isVirtual = isHeavy === true || rows.length > MAX_PLAIN_ROWS;
  const { scroller, first, end } = useVisible(rows.length, isVirtual);
  const gap = (count: number): ComponentChildren =>
    count > 0 && <tr aria-hidden="true" style={{ height: `${count * ROW_PX}px` }} />;
  const sortBy = ({ title, style }: Column<T>): void =>
    setOrder({ title, sign: order?.title === title ? -order.sign : style?.startsWith('number') ? -1 : 1 });
  return (
    <div class="table" ref={scroller} tabIndex={0} role="group" aria-label={label} onKeyDown={moveFocus}>
      <table class={isVirtual ? '' : 'may-wrap'} aria-label={label} aria-rowcount={rows.length + 1}>
        <thead>
          <tr aria-rowindex={1}>
            {columns.map((column) => (
              <th
                key={column.title}
                scope="col"
                class={column.style}
                style={column.width === undefined ? {} : { width: `${column.width}rem` }}
                aria-sort={order?.title === column.title ? (order.sign > 0 ? 'ascending' : 'descending') : undefined}
              >
                {column.sort ? (
                  <button type="button" onClick={() => sortBy(column)}>
                    {column.title}
                  </button>
                ) : (
                  <span>{column.title}</span>
                )}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {gap(first)}
          {sorted.slice(first, end).map((row, at) => (
            <tr
              key={keyOf(row)}
              aria-rowindex={first + at + 2}
              class={`${href ? 'linked' : ''} ${classOf?.(row) ?? ''}`}
              onClick={href && ((event) => follow(event, href(row)))}
            >
              {columns.map(({ title, cell, style }, index) => (
                <td key={title} class={style} onMouseEnter={showWhole}>
                  {index > 0 ? cell(row) : href ? <a href={href(row)}>{named(cell(row))}</a> : named(cell(row))}
                </td>
              ))}
            </tr>
          ))}
          {gap(rows.length - end)}
        </tbody>
      </table>
    </div>
  );
}

/** Long names often differ only at their end. A short table wraps them, and a long one shortens them in the middle. */
const named = (cell: ComponentChildren): ComponentChildren =>
  typeof cell === 'string' && cell.length > NAME_END_LENGTH ? (
    <span class="name">
      <span>{[...cell].slice(0, -NAME_END_LENGTH).join('')}</span>
      <span>{[...cell].slice(-NAME_END_LENGTH).join('')}</span>
    </span>
  ) : (
    cell
  );

function useVisible(count: number, isVirtual: boolean) {
  const scroller = useRef<HTMLDivElement>(null);
  const [, setVersion] = useState(0);
  const options = {
    count,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_PX,
    overscan: 6,
    initialRect: { width: innerWidth, height: innerHeight },
    observeElementRect,
    observeElementOffset,
    scrollToFn: elementScroll,
    onChange: () => void (isVirtual && setVersion((version) => version + 1)),
  };
  const [virtualizer] = useState(() => new Virtualizer<HTMLDivElement, Element>(options));
  virtualizer.setOptions(options);
  useLayoutEffect(() => virtualizer._didMount(), []);
  useLayoutEffect(() => virtualizer._willUpdate());
  if (!isVirtual) return { scroller, first: 0, end: count };
  const items = virtualizer.getVirtualItems();
  return { scroller, first: items[0]?.index ?? 0, end: (items.at(-1)?.index ?? -1) + 1 };
}

function follow({ target }: MouseEvent, href: string): void {
  if ((target as Element).closest('a, button, input, label') === null && getSelection()?.isCollapsed !== false)
    go(href);
}

/** Gives a cell whose text is cut off a tooltip. */
function showWhole({ currentTarget }: MouseEvent): void {
  const cell = currentTarget as HTMLElement;
  const isCut = [cell, ...cell.querySelectorAll('.name > *')].some((each) => each.scrollWidth > each.clientWidth);
  cell.title = isCut ? cell.textContent : '';
}

function moveFocus(event: KeyboardEvent): void {
  const step = { ArrowDown: 1, j: 1, ArrowUp: -1, k: -1 }[event.key];
  const links = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>('td:first-child > a')];
  if (step === undefined || event.ctrlKey || event.metaKey || links.length === 0) return;
  event.preventDefault();
  const next = links[links.indexOf(document.activeElement as HTMLElement) + step];
  next?.focus();
  // With a row open beside the table, the keys open its neighbour.
  if ((event.currentTarget as Element).querySelector('.selected') !== null) next?.click();
}
