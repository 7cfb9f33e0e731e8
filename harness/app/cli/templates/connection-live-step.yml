      # A live program changes real files, so only the workflow asks for this, in its throw-away checkout.
      # Live trials get longer with the heartbeat. The limit leaves room in timeout-minutes for repeated trials.
      - name: Run the project live
        env:
          MAX_LIVE_MINUTES: 5
        run: |
          plan=$(npx --no -- flatline run idle silent server-restart --project heartbeat --live --list --json)
          minutes=$(node -e '
            const ms = JSON.parse(process.argv[1]).reduce((sum, { trials, length }) => sum + trials * length, 0);
            process.stdout.write(String(Math.ceil(ms / 60000)));
          ' "$plan")
          if test "$minutes" -le "$MAX_LIVE_MINUTES"; then
            npx --no -- flatline run idle silent server-restart --project heartbeat --live
          else
            note="The live run was left out, because its trials add up to $minutes minutes. To run it, raise MAX_LIVE_MINUTES and timeout-minutes in the workflow."
            echo "::notice title=No live run::$note"
            echo "$note" >> "$GITHUB_STEP_SUMMARY"
          fi
