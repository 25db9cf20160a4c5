# Reads the rows of CostReport, sorted by wall time, and prints the slowest test classes and the totals.
BEGIN { FS = "\t"; shown = 25 }
{
  name = $1
  sub(/^io\.mlog\.(systemtests\.)?/, "", name)
  if (NR <= shown) rows = rows row(name, sprintf("%.0f", $3), $4, $5, $6, $7)
  jvm += $4; children += $5; jvm_brokers += $6; process_brokers += $7
}
function row(name, wall, jvm, children, jvm_brokers, process_brokers) {
  return sprintf("%-48s %6s %8.0f %9.0f %8d %9d\n", name, wall, jvm, children, jvm_brokers, process_brokers)
}
END {
  if (NR < 2) exit
  printf "%-48s %6s %18s %18s\n", "", "wall", "CPU seconds", "broker starts"
  printf "%-48s %6s %8s %9s %8s %9s\n", "slowest test classes", "s", "in JVM", "processes", "in JVM", "processes"
  printf "%s%s", rows, row("all " NR " rows of */*/target/test-costs.tsv", "", jvm, children, jvm_brokers, process_brokers)
}
