/** Explanations of recorded histories that cannot be read or judged. */

import type { Group } from "./explanation.ts";

export const histories: Group = {
  title: "Recorded histories",
  explanations: [
    {
      code: "history-format",
      title: "the file is not a history, or not in a known format",
      patterns: [
        /expected a (?:readable history|history, found|history as text|history in one of the formats)/,
        /expected (?:a|one) JSON object/,
        /expected (?:an event such as|a map such as|a line such as)/,
        /expected :history to hold/,
        /expected (?:an EDN form|a form|a map of keys and values|a closing quotation mark|values nested at most)/,
        /expected ".+" to end the ".+" of line/,
        /expected (?:the map that begins here to end|a bracket that ends the list)/,
        /expected a value: nil, a number/,
      ],
      example:
        'history.jsonl:3: expected one JSON object a line ({"process":0,"type":"invoke","f":"read","value":null}), found [1,2]',
      means:
        "Histories are JSON (one object per line, or an array), CSV, Jepsen's EDN and text logs, or the key-value logs of Porcupine; any of them may be packed with gzip. The format is recognised by the first lines. If one line cannot be read, the whole file is rejected, because skipping a line could change the verdict.",
      todo: [
        "Name the format if the wrong one was recognised: `seedquake check FILE --model NAME --format csv`.",
        "Map fields or columns that have other names: `--columns f=action,process=host`.",
      ],
    },
    {
      code: "history-event",
      title: "an event lacks something, or has a value that the model does not know",
      patterns: [
        /expected the type to be invoke, ok, fail or info/,
        /expected the process to be a whole number/,
        /expected f, the name of the operation/,
        /expected the time to be a number/,
        /expected the value of .+ to be/,
        /expected a key for/,
        /expected the key .+, as in line/,
        /expected the answer to .+ to be/,
        /expected an operation of the model/,
      ],
      example: 'history.jsonl:8: expected an operation of the model cas-register (read, write, cas), found "append"',
      means:
        "Each event says who (process), what (f, value), and its type: invoke for the call, then ok, fail (it did not happen) or info (it may have happened). The model defines the valid operations and values. Others cannot be judged.",
      todo: [
        "`seedquake check --help` lists the models; to use your own, pass `--model ./model.ts`.",
        "Record an answer that means an error as fail or info, not as an ok with another value.",
      ],
    },
    {
      code: "history-order",
      title: "events come in an order that no clients could have caused",
      patterns: [
        /expected process .+ to (?:hear of|have invoked)/,
        /expected (?:an open invoke of|the return of the .+ that) process/,
        /expected the .+ that process .+ invoked in line \d+ to return first/,
        /expected an operation to return after its call/,
        /expected a new process, for process/,
        /expected a time after/,
      ],
      example:
        "history.jsonl:9: expected the read that process 3 invoked in line 4 to return first, found that it invokes a write; give each thread a process of its own, and record info for a call without an answer",
      means:
        "A process does one thing at a time: invoke, then ok, fail or info. It may continue after info; the unfinished operation may then still take effect at any later time. The times of one process never run backwards. A history that breaks these rules was recorded or merged wrongly, and a verdict on it would mean nothing.",
      causes: [
        "several threads that share a process number",
        "a call without an answer, after which no info was recorded",
        "logs of several machines merged by clocks that disagree",
      ],
      todo: [
        "Give each client thread a process of its own.",
        "Or record with `HistoryRecorder` of `seedquake/vitest`, which keeps these rules.",
      ],
    },
  ],
};
