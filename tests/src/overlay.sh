# Usage: sh overlay.sh SCRATCH DIRECTORY...
#
# Makes directories writable in this mount namespace. Their changes go to SCRATCH, which is a new directory.
#
# In a user namespace, the kernel rejects an overlay of a directory with an inherited mount below it, because that would uncover what the
# mount hides. Containers have such mounts: /etc/hosts, /usr/sbin/docker-init, volumes. So such a directory is rebuilt from copies of its
# files and overlays of its subdirectories.
set -eu

scratch=$1
shift
mounts=$(findmnt --list --noheadings --output TARGET)

has_mount_below() {
  case "
$mounts" in
  *"
$1"/*) return 0 ;;
  *) return 1 ;;
  esac
}

# Gives the empty directory $2 the contents of $1. The subshell keeps the variables of each level apart.
mirror() (
  source=$1 target=$2
  cd "$source"

  if ! has_mount_below "$source"; then
    layer=$(mktemp -d "$scratch/layer.XXXXXX")
    mkdir "$layer/upper" "$layer/work"
    chmod --reference=. "$layer/upper"
    # The name of the directory could have a comma or a colon, which would end the option.
    mount -t overlay overlay -o "lowerdir=.,upperdir=$layer/upper,workdir=$layer/work" "$target"
    return
  fi

  # What this user cannot read is left out, such as /etc/shadow.
  set --
  for name in * .[!.]* ..?*; do
    if [ -L "$name" ] || { [ -f "$name" ] && [ -r "$name" ]; }; then
      set -- "$@" "$name"
    elif [ -d "$name" ] && [ -r "$name" ] && [ -x "$name" ]; then
      mkdir "$target/$name"
      mirror "$source/$name" "$target/$name"
    fi
  done
  [ $# = 0 ] || cp --no-dereference --preserve=mode,timestamps --target-directory="$target" -- "$@"
  chmod --reference=. "$target"
)

mkdir "$scratch"
# An overlay cannot store its changes on another overlay, such as the root of a container.
if [ "$(stat --file-system --format %T "$scratch")" = overlayfs ]; then
  mount -t tmpfs tmpfs "$scratch"
fi

for directory; do
  # The directory is replaced in one step, because this script runs programs of /usr.
  replacement=$(mktemp -d "$scratch/mirror.XXXXXX")
  mirror "$directory" "$replacement"
  mount --rbind "$replacement" "$directory"
done
