/** The top of a run's page, which says what went wrong and how to replay it, and the tab with the run's origin. */

import type { JSX } from "preact";
import type { RunPage } from "../../html/model.ts";
import { Copyable } from "../ui/copy.tsx";
import { movedCommand } from "../ui/moved-command.ts";
import { ThemeChoice } from "../ui/theme.tsx";
import { Keys } from "./keys.tsx";
import type { Session } from "./session.ts";

const signs = { valid: "✓", invalid: "✗", unknown: "?" } as const;
/** In characters. A longer one is set smaller. */
const longestHeadline = 130;

function Command({ page, what, command }: RunPage["commands"][number] & { readonly page: RunPage }): JSX.Element {
  return (
    <div class="command">
      <h3>{what}</h3>
      <Copyable what={what} text={movedCommand(command, page.ownFile, location.href)} />
    </div>
  );
}

export function Header({ session }: { readonly session: Session }): JSX.Element {
  const { page } = session.report;
  const { links, cause, commands } = page;
  return (
    <header class={page.verdict}>
      <div class="where">
        <p>
          {page.title}
          {cause !== undefined && (
            <>
              : <strong>{page.headline}.</strong>
            </>
          )}
        </p>
        {links !== undefined && (
          <nav class="ways" aria-label="other reports">
            <a href={links.index}>all reports</a>
            {links.previous !== undefined && <a href={links.previous}>previous failure</a>}
            {links.next !== undefined && <a href={links.next}>next failure</a>}
          </nav>
        )}
        <ThemeChoice />
        <Keys session={session} />
      </div>
      <div class="summary">
        <h1 class={(cause?.headline.length ?? 0) > longestHeadline ? "long" : undefined}>
          <span aria-hidden="true">{signs[page.verdict]}</span> {cause?.headline ?? page.headline}
        </h1>
        {cause === undefined && page.sentence !== undefined && <p>{page.sentence}</p>}
        {page.correlation?.map((line) => (
          <p key={line}>Correlation: {line}.</p>
        ))}
        {page.missing !== undefined && (
          <p>seedquake could not generate these parts: {page.missing.join(", ")}. See the command's output for the reason.</p>
        )}
      </div>
      {commands[0] !== undefined && <Command page={page} {...commands[0]} />}
    </header>
  );
}

export function AboutView({ page }: { readonly page: RunPage }): JSX.Element {
  const { about, commands, yaml, demands } = page;
  return (
    <>
      <dl>
        {[...about, ...(demands === undefined ? [] : [["what must hold", demands]])].map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {commands.slice(1).map((command) => (
        <Command key={command.command} page={page} {...command} />
      ))}
      {yaml !== undefined && (
        <>
          <h3>the scenario that repeats it (counterexample.yaml)</h3>
          <Copyable what="the scenario" text={yaml} block />
        </>
      )}
    </>
  );
}
