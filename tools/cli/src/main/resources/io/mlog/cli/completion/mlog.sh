#compdef mlog
# Completion for mlog in bash and zsh. mlog prints one candidate per line, or exits with 3 where a file name belongs.
# Clients choose the names of groups, so candidates must never be evaluated, as compgen -W would do.

# Used if the first word is not a program, but an alias.
_mlog_launcher=mlog

if [ -n "${ZSH_VERSION-}" ]; then
  _mlog() {
    local found program=${${(Q)words[1]}/#\~\//$HOME/}
    whence -p -- "$program" >/dev/null || program=$_mlog_launcher
    found=$("$program" __complete zsh "${words[1,CURRENT-1]} $QIPREFIX$PREFIX" </dev/null 2>/dev/null)
    case $? in
      0) compadd -- ${(f)found} ;;
      3) compset -P 1 '--*='; _files ;;
      *) return 1 ;;
    esac
  }
  if [ "${funcstack[1]-}" = _mlog ]; then
    _mlog # zsh has loaded this file from its fpath.
  else
    whence compdef >/dev/null || { autoload -U compinit && compinit; }
    compdef _mlog mlog
  fi
else
  _complete_mlog() {
    local found rest program=${COMP_WORDS[0]/#\~\//$HOME/} line=${COMP_LINE-${COMP_WORDS[*]}}
    COMPREPLY=()
    type -P -- "$program" >/dev/null || program=$_mlog_launcher
    found=$("$program" __complete bash "${line:0:${COMP_POINT-${#line}}}" </dev/null 2>/dev/null)
    case $? in
      0)
        while IFS= read -r rest; do
          [ -z "$rest" ] || COMPREPLY+=("${2-${COMP_WORDS[COMP_CWORD]}}${rest#+}")
        done <<<"$found" ;;
      3) compopt -o default 2>/dev/null ;;
    esac
  }
  if type compopt >/dev/null 2>&1; then
    complete -F _complete_mlog mlog
  else
    complete -o default -F _complete_mlog mlog # bash 3.2 offers file names whenever there is no candidate.
  fi
fi
