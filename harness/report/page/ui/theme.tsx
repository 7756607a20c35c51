/** The choice between light and dark colours. */

import type { JSX } from "preact";
import { useLayoutEffect } from "preact/hooks";
import type { Theme } from "../draw/theme.ts";
import { changeAddress, useField } from "./use-address.ts";

export function useTheme(): Theme {
  const theme = useField("theme");
  return theme === "light" || theme === "dark" ? theme : "system";
}

export function ThemeChoice(): JSX.Element {
  const theme = useTheme();
  useLayoutEffect(() => {
    document.documentElement.dataset["theme"] = theme;
  }, [theme]);
  return (
    <select
      aria-label="colours"
      value={theme}
      onChange={({ currentTarget: { value } }) => changeAddress({ theme: value === "system" ? undefined : value })}
    >
      <option value="system">system</option>
      <option value="light">light</option>
      <option value="dark">dark</option>
    </select>
  );
}
