package heartbeat4j.linux;

import java.util.regex.Pattern;

/** Recognises the bridges of Docker, Podman, libvirt, LXC, LXD and Incus by their default names. */
public final class GuestBridges {
  private static final Pattern NAME =
      Pattern.compile("docker\\w+|br-[0-9a-f]{12}|((cni-)?podman|(vir|lxc|lxd|incus)br)\\d+");

  private GuestBridges() {}

  public static boolean isOne(String interfaceName) {
    return NAME.matcher(interfaceName).matches();
  }
}
