#!/bin/sh -e
[ "$(stat -c %U /data)" = store ]
exec /usr/bin/setpriv --reuid store --regid store --clear-groups "$@"
