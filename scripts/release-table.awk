# Prints the table of release-check. An input line has a step, its commit, its result, its tests and its seconds.
# A step shows its result on the given commit, or else its latest result on another one.
$3 == "failed" { failed[$1, $2] = 1 }
$2 == commit "" || tested[$1] != commit "" {
  tested[$1] = $2 ""
  result[$1] = $3 == "failed" ? "FAILED" : ($1, $2) in failed ? "FLAKY" : "passed"
  tests[$1] = $4
  seconds[$1] = $5
}

function join(list, item) { return list == "" ? item : list ", " item }

END {
  count = split(steps, names, " ")
  for (i = 1; i <= count; i++) {
    step = names[i]
    named = split(step, words, "/") > 1
    row = words[1]
    if (!all[row]++) rows[++rowCount] = row
    if (!(step in result)) continue
    finished[row]++
    rowTests[row] += tests[step]
    rowSeconds[row] += seconds[step]
    if (result[step] != "passed") problems[row] = join(problems[row], result[step] (named ? " " words[2] : ""))
    if (!index(commits[row], tested[step])) commits[row] = join(commits[row], tested[step] (tested[step] == commit "" ? "" : " (older)"))
  }
  format = "| %-18s | %-14s | %5s | %7s | %-18s |\n"
  printf "Release check of %s\n\n" format, commit, "Row", "Result", "Tests", "Minutes", "Commit"
  print "|--------------------|----------------|------:|--------:|--------------------|"
  for (i = 1; i <= rowCount; i++) {
    row = rows[i]
    text = problems[row]
    if (finished[row] < all[row]) text = join(text, finished[row] ? finished[row] " of " all[row] " run" : "not run")
    printf format, row, text == "" ? "passed" : text, rowTests[row], finished[row] ? int((rowSeconds[row] + 59) / 60) : "", commits[row]
  }
}
