clew_library(clew_lab
  SOURCES capabilities.cpp capture.cpp container_copy.cpp lab.cpp netlink.cpp port.cpp remedies.cpp retransmissions.cpp sandbox.cpp
    isolated_server.cpp keepalive_probes.cpp node_copy.cpp node_spaces.cpp node_view.cpp private_tmp.cpp
    child_crashes.cpp process_accounting.cpp
    open_watch.cpp orphan_crashes.cpp severed_connection.cpp silenced_connections.cpp stranded_connections.cpp tcp_sockets.cpp
  HOT_SOURCES forgotten_connections.cpp switch.cpp tcp_segment.cpp tcp_streams.cpp
  USES clew_net clew_node)
