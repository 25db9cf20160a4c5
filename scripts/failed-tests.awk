# Reads Maven's output and prints each failed test, the start of its message, and its first stack frames in mlog.
function finish() {
  if (test != "") print "FAILED " test "\n " substr(message, 1, 300) frames
  test = message = frames = ""
  depth = shown = 0
}
{ gsub(/\033\[[0-9;]*m/, "") }
/^\[ERROR\] .* <<< (FAILURE|ERROR)!$/ {
  finish()
  test = $0
  sub(/^\[ERROR\] /, "", test)
  sub(/ -- Time elapsed.*/, "", test)
  next
}
test == "" { next }
/^\tat / {
  depth++
  if ($2 ~ /^io\.mlog\./ && $2 !~ /\.fixtures\./ && shown++ < 3) frames = frames "\n  at " substr($2, index($2, "("))
  next
}
depth && !NF { finish() }
!depth && NF && length(message) < 300 { $1 = $1; message = message " " $0 }
END { finish() }
