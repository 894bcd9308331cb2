<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>heartbeat</short>
  <description>Heartbeats between the nodes of a cluster. IGMP keeps multicast links working.</description>
  <port protocol="udp" port="694"/>
  <protocol value="igmp"/>
</service>
