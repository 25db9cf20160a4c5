"""publish.py PORT HOST INNER: hands connections to PORT on to port INNER of HOST, as Docker publishes a container's port."""

import socket
import sys
import threading


def pour(source, sink):
    try:
        while data := source.recv(65536):
            sink.sendall(data)
        sink.shutdown(socket.SHUT_WR)
    except OSError:  # one end is gone, so the other has nobody to talk to
        source.close()
        sink.close()


port, host, inner = int(sys.argv[1]), sys.argv[2], int(sys.argv[3])
listener = socket.create_server(("", port))
while True:
    outside, _ = listener.accept()
    try:
        inside = socket.create_connection((host, inner))
    except OSError:
        outside.close()
        continue
    for ends in ((outside, inside), (inside, outside)):
        threading.Thread(target=pour, args=ends, daemon=True).start()
