package heartbeat4j.host;

import java.io.IOException;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.nio.channels.Channel;

/** Extracts the file descriptor of a java.nio socket, for which the JDK has no public API. */
public final class Descriptors {
    private Descriptors() {}

    public static int of(Channel socket) throws IOException {
        try {
            Method method = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal");
            method.setAccessible(true);
            return (int) method.invoke(socket);
        } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            throw new IOException(
                    "the JVM denies access to socket descriptors; start it with"
                            + " --add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                    e);
        }
    }
}
