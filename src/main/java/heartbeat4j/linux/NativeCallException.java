package heartbeat4j.linux;

import java.io.IOException;

/** Signals that a C library function failed; the message comes from strerror(3). */
public final class NativeCallException extends IOException {
  public static final int EPERM = 1;
  public static final int ENOENT = 2;
  public static final int EBUSY = 16;
  public static final int EEXIST = 17;
  public static final int ENODEV = 19;
  public static final int ENOTTY = 25;
  public static final int EADDRNOTAVAIL = 99;
  public static final int ENOBUFS = 105;

  private static final long serialVersionUID = 1;

  private final int errno;

  NativeCallException(int errno) {
    super(NativeCalls.errorText(errno));
    this.errno = errno;
  }

  public int errno() {
    return errno;
  }
}
