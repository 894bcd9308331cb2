package heartbeat4j.daemon.control;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the heap that a user occupies with large responses that its clients do not read. Root has
 * no limit.
 */
final class ResponseQuota {
  /** Responses up to this length, which include the results of commands, are always sent. */
  static final int SMALL_CHARS_MAX = 32 * 1024;

  /** While this much is unread, the user gets no further large response. */
  static final int UNREAD_CHARS_MAX = 2 * 1024 * 1024;

  private final Map<Integer, Long> unreadByUid = new HashMap<>();

  /** If it returns true, {@link #release} must follow when the response has been written. */
  synchronized boolean tryReserve(int uid, long chars) {
    if (isExempt(uid, chars)) {
      return true;
    }
    if (unreadByUid.getOrDefault(uid, 0L) >= UNREAD_CHARS_MAX) {
      return false;
    }
    unreadByUid.merge(uid, chars, Long::sum);
    return true;
  }

  synchronized void release(int uid, long chars) {
    if (!isExempt(uid, chars)) {
      unreadByUid.computeIfPresent(uid, (_, unread) -> unread > chars ? unread - chars : null);
    }
  }

  private static boolean isExempt(int uid, long chars) {
    return uid == ConnectionSlot.ROOT || chars <= SMALL_CHARS_MAX;
  }
}
