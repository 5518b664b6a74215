# Every even second (with six fields, seconds come first), and every weekday at 09:30 Kolkata time.
schedules:
  even:
    cron: '*/2 * * * * *'
    timeZone: Asia/Kolkata
    job: { exec: 'echo $SYNOD_NOMINAL_TIME_MS >> "$OUT/even"' }
  workdays:
    cron: 30 9 * * mon-fri
    timeZone: Asia/Kolkata
    job: { exec: 'echo $SYNOD_NOMINAL_TIME_MS >> "$OUT/workdays"' }
