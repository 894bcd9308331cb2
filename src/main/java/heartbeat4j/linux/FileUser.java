package heartbeat4j.linux;

import static heartbeat4j.protocol.model.Invariants.check;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A user with whose permissions one thread of root's process accesses files for a moment. */
public record FileUser(int userId, int groupId, Set<Integer> groupIds) {
  private static final int PR_SET_DUMPABLE = 4;

  /** The C library's function would change the groups of all threads. */
  private static final long SYS_SETGROUPS =
      switch (System.getProperty("os.arch")) {
        case "amd64" -> 116;
        case "s390x" -> 206;
        default -> 159;
      };

  /** A thread with more supplementary groups fails each access. */
  private static final int GROUPS_MAX = 1024;

  private static final boolean IS_ROOT = Libc.effectiveUserId() == 0;
  private static final MethodHandle SETFSUID =
      NativeCalls.bind("setfsuid", FunctionDescriptor.of(JAVA_INT, JAVA_LONG));
  private static final MethodHandle SETFSGID =
      NativeCalls.bind("setfsgid", FunctionDescriptor.of(JAVA_INT, JAVA_LONG));
  private static final MethodHandle GETGROUPS = bind("getgroups");
  private static final MethodHandle SYSCALL = bind("syscall");
  private static final MethodHandle PRCTL = bind("prctl");

  /** The last result of {@link #of} for a user; a lookup starts a process. */
  private static final Map<Integer, Lookup> LOOKUPS = new ConcurrentHashMap<>();

  private record Lookup(long groupsChangedAt, Set<Integer> groupIds) {}

  /** It must start no thread and no process, because they would inherit the user's groups. */
  public interface Access<T> {
    T run() throws IOException;
  }

  /** The user with the supplementary groups that a login would have, as far as they are known. */
  public static FileUser of(int userId, int groupId) {
    long changedAt = Path.of("/etc/group").toFile().lastModified();
    if (!LOOKUPS.containsKey(userId) || LOOKUPS.get(userId).groupsChangedAt != changedAt) {
      UnixUser.lookUp(Integer.toString(userId))
          .ifPresent(it -> LOOKUPS.put(userId, new Lookup(changedAt, it.groupIds())));
    }
    return new FileUser(
        userId, groupId, LOOKUPS.getOrDefault(userId, new Lookup(0, Set.of())).groupIds);
  }

  /** Runs the access on the calling thread. A process that is not root's stays what it is. */
  public <T> T run(Access<T> access) throws IOException {
    if (!IS_ROOT) {
      return access.run();
    }
    check(!Thread.currentThread().isVirtual(), "a virtual thread has no user of its own");
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment own = arena.allocate(JAVA_INT, GROUPS_MAX);
      long ownCount = call(GETGROUPS, GROUPS_MAX, own.address(), 0);
      int[] groups = groupIds.stream().mapToInt(it -> it).toArray();
      call(SYSCALL, SYS_SETGROUPS, groups.length, arena.allocateFrom(JAVA_INT, groups).address());
      long ownGroupId = setId(SETFSGID, groupId);
      try {
        setId(SETFSUID, userId);
        // These calls return the former value, and report no failure.
        if (setId(SETFSUID, userId) != userId) {
          throw new IOException("cannot access files as user " + userId + " without CAP_SETUID");
        }
        return access.run();
      } finally {
        setId(SETFSUID, 0);
        setId(SETFSGID, ownGroupId);
        call(SYSCALL, SYS_SETGROUPS, ownCount, own.address());
        // The kernel has turned off core dumps, and other processes' access to /proc/PID.
        call(PRCTL, PR_SET_DUMPABLE, 1, 0);
      }
    }
  }

  private static long setId(MethodHandle function, long id) {
    try {
      return (int) function.invokeExact(id);
    } catch (Throwable e) {
      throw NativeCalls.unexpectedFailure(e);
    }
  }

  private static long call(MethodHandle function, long first, long second, long third)
      throws NativeCallException {
    return NativeCalls.callChecked(
        errno -> (int) function.invokeExact(errno, first, second, third));
  }

  /** All checked architectures pass these arguments in registers, and ignore unused ones. */
  private static MethodHandle bind(String name) {
    return NativeCalls.bindWithErrno(
        name,
        FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG),
        Linker.Option.firstVariadicArg(1));
  }
}
