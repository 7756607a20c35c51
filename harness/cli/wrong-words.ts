/** Turns commander's errors about a command line into messages that explain the fix. */

import type { CommanderError } from "commander";
import type { Code } from "../codes.ts";
import { didYouMean } from "../text/suggest.ts";
import { UsageError } from "./usage.ts";

/** `command`: the one that was typed, for the hint to its help; undefined without any. */
export function usageErrorOf({ code, message }: CommanderError, command: string | undefined): UsageError {
  const text = message.replace(/^error: /, "");
  const help = `\`seedquake ${command === undefined ? "" : `${command} `}--help\` shows examples`;
  const found = (form: RegExp): readonly string[] => form.exec(text)?.slice(1) ?? [];
  const error = (sentence: string, what: Code = "command-line"): UsageError => new UsageError(sentence, what);
  switch (code) {
    case "commander.invalidArgument": {
      const [flag, value = "", why = ""] = found(/^option '(\S+)(?: .*)?' argument '(.*)' is invalid\. (.*?)\.?$/s);
      if (flag !== undefined) return error(wrongValue(`${flag.replace(/,$/, "")} ${value}`, value, why), "option-value");
      const [word = "", reason = ""] = found(/^command-argument value '(.*)' is invalid for argument '.*'\. (.*?)\.?$/s);
      return error(wrongValue(word, word, reason), "option-value");
    }
    case "commander.unknownOption": {
      const [option = "", near] = found(/^unknown option '(.*?)'(?:\n\(Did you mean (?:one of )?(.*)\?\))?/s);
      const meant = /^-[a-z]{2}/.test(option) ? `-${option}` : near;
      return error(`there is no option ${option}; ${meant === undefined ? help : `did you mean ${meant}?`}`);
    }
    case "commander.missingArgument":
      return error(`expected <${found(/'(.*)'/)[0]}>, found none; ${help}`);
    case "commander.optionMissingArgument":
      return error(`${found(/'(.*)'/)[0]}: expected a value, found none; ${help}`);
    case "commander.missingMandatoryOptionValue":
      return error(`expected the option ${found(/'(.*)'/)[0]}, found none; ${help}`);
    case "commander.excessArguments": {
      const [max, count] = found(/Expected (\d+) .* got (\d+)/);
      return error(`expected ${max} argument${max === "1" ? "" : "s"}, found ${count}; quote names that contain spaces`);
    }
    default:
      return error(`${text}; ${help}`);
  }
}

/** A parser whose message names the option itself throws a `UsageError`, and does not come here. */
function wrongValue(place: string, value: string, why: string): string {
  const [, choices] = /^Allowed choices are (.*)$/.exec(why) ?? [];
  if (choices !== undefined) return `${place}: unknown value; ${didYouMean(value, choices.split(", "))}`;
  return `${place}: ${why}`;
}
