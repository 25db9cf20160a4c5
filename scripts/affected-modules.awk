# Reads the paths of changed files from stdin, and then the modules' POMs. Prints the modules whose tests the change can affect.
# The variable "readers" lists the modules whose tests read files outside the modules.
FILENAME !~ /pom\.xml$/ { changed[$0]; next }
FNR == 1 { module = FILENAME; sub(/\/pom\.xml$/, "", module); modules[module]; named = 0 }
match($0, /<artifactId>mlog-[a-z0-9-]+/) {
  artifact = substr($0, RSTART + 12, RLENGTH - 12)
  if (named++) uses[module, artifact]; else artifacts[module] = artifact
}
END {
  for (file in changed) {
    split(file, part, "/")
    module = part[1] "/" part[2]
    if (file == "pom.xml") for (module in modules) affected[module]
    else if (!(module in modules)) outside = 1
    else if (part[3] "/" part[4] == "src/test") tested[module]
    else affected[module]
    # The console's jar contains the runbook.
    if (file == "docs/operations/runbook.md") affected["tools/console"]
  }
  do {
    grown = 0
    for (module in modules) {
      if (module in affected) continue
      for (used in modules) {
        if (used in affected && (module, artifacts[used]) in uses) { affected[module]; grown = 1 }
      }
    }
  } while (grown)
  if (outside) for (i = split(readers, reader, " "); i > 0; i--) tested[reader[i]]
  for (module in modules) if (module in affected || module in tested) print module
}
