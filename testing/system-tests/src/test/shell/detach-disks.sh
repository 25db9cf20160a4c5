# shellcheck shell=sh
# Source this in a new mount namespace. The namespace inherits the disks that other tests have mounted, and those tests
# cannot release them until it detaches its private copies. Tests mount disks in temporary directories and under target.
findmnt --list --noheadings --output TARGET | grep -E '/junit-[0-9]+/|/system-tests/target/' | tac |
  xargs --no-run-if-empty --delimiter '\n' umount --lazy --no-mtab --no-canonicalize || true
