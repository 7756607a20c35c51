#!/bin/bash
# A client of copies.c. It gets each operation as a line of JSON, and asks the server that the line names.
field() { [[ $line =~ \"$1\":\"?([a-z0-9_]+) ]] && printf -v "$1" %s "${BASH_REMATCH[1]}"; }

while read -r line; do
  value=
  for name in dest msg_id type value; do field $name; done
  words=(ok)
  if [ "$type" != init ]; then
    words=()
    exec 3<>"/dev/tcp/$dest/7000" && echo $type $value >&3 && read -t 0.5 -a words <&3
    exec 3>&-
  fi
  printf -v values %s, "${words[@]:1}"
  body="\"type\":\"${type}_ok\",\"value\":[${values%,}]"
  [ "${words[0]}" = ok ] || body='"type":"error","code":13'
  echo "{\"src\":\"$dest\",\"dest\":\"c\",\"body\":{$body,\"in_reply_to\":$msg_id}}"
done
