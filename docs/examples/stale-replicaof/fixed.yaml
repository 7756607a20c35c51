truncate: true
