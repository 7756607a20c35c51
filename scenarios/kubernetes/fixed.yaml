resolveAtStart: false
