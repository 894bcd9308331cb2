package heartbeat4j.balancer.ipvs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.balancer.DataPlaneFixture;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.TrafficDistribution;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What ipvsadm prints for a service equals what the file says, so no needless command follows. */
class IpvsListingTest {
  private static final String FILE =
      """
      virtual6 = 4294967295
          real6 = [2001:db8::7] ipip 1 u:9
          scheduler = mh
          schedflags = flag-3,mh-fallback
          persistent = 9
          netmask = 128
          checktype = on
      virtual = 198.51.100.100:53
          real = 192.0.2.7:5353 masq 3 l:5 u:10
          scheduler = sh
          schedflags = sh-port, flag-1
          ops = yes
          persistent = 600
          netmask = 255.255.255.0
          checktype = on
      virtual6 = [2001:db8:0:0:0:0:0:100]:80
          real6 = [2001:db8::7]:80 gate
          persistent = 7
          netmask = 64
          checktype = on
      """;

  /** In the format of ipvsadm 1.31. */
  private static final String OUTPUT =
      """
      -A -f -1 -6 -s mh -p 9 -b mh-fallback
      -a -f -1 -6 -r [2001:db8::7]:0 -i -w 1 --tun-type ipip
      -A -u 198.51.100.100:53 -s sh -p 600 -M 255.255.255.0 -o -b sh-fallback,sh-port
      -a -u 198.51.100.100:53 -r 192.0.2.7:5353 -m -w 3
      -A --sctp-service 198.51.100.100:53 -s rr
      -a --sctp-service 198.51.100.100:53 -r 192.0.2.7:5353 -m -w 1
      -A -t [2001:db8::100]:80 -s wrr -p 7 -M 64
      -a -t [2001:db8::100]:80 -r [2001:db8::7]:80 -g -w 1
      IP Virtual Server version 1.2.1 (size=4096)
      Prot LocalAddress:Port            Uthreshold Lthreshold ActiveConn InActConn\s
        -> RemoteAddress:Port
      FWM  -1 IPv6 mh (mh-fallback) persistent 9
        -> [2001:db8::7]:0              9          0          0          0        \s
      UDP  198.51.100.100:53 sh (sh-fallback,sh-port) persistent 600 mask 255.255.255.0 ops
        -> 192.0.2.7:5353               10         5          2          4        \s
      SCTP 198.51.100.100:53 rr
        -> 192.0.2.7:5353               77         0          0          0        \s
      TCP  [2001:db8::100]:80 wrr persistent 7 mask 64
        -> [2001:db8::7]:80             0          0          0          0        \s
      backup sync daemon (mcast=eth1, syncid=7, maxlen=1472, group=224.0.0.81, \
      port=8848, ttl=1)
      """;

  @Test
  void parsedListingOfTheConfiguredServicesNeedsNoUpdate() {
    IpvsListing listing = new IpvsListing();
    OUTPUT.lines().forEach(listing::parseLine);
    List<TrafficDistribution> shares =
        DataPlaneFixture.distributions(Map.of("a", DataPlaneFixture.file(FILE)));

    assertEquals(3, shares.size());
    for (TrafficDistribution share : shares) {
      String key = IpvsService.key(share.service().virtual());
      assertEquals(List.of(), IpvsService.of(share).diffCommands(key, listing.service(key)));
    }
    Endpoint server = shares.get(1).members().getFirst().endpoint();
    assertEquals(6, listing.connectionCount("-u 198.51.100.100:53", server));
    assertEquals(Map.of("backup", new IpvsSync.Channel("eth1", 7)), listing.syncDaemons());
  }
}
