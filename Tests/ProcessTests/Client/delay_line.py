"""Copies Ethernet frames between two interfaces after a delay, until its standard input closes.

It stands in for netem, which not every kernel has.

usage: delay_line.py INTERFACE INTERFACE MILLISECONDS
"""

import collections
import contextlib
import select
import socket
import sys
import time

ETH_P_ALL = 3
SOL_PACKET = 263
PACKET_VNET_HDR = 15
SO_RCVBUFFORCE = 33


def open_interface(name):
    """Returns a socket for all frames of an interface."""
    end = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    # The header carries the checksums and the segmentation that the kernel has left to the device.
    end.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)
    end.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 16 << 20)
    end.bind((name, ETH_P_ALL))
    return end


def main():
    """Runs the line."""
    one, other = open_interface(sys.argv[1]), open_interface(sys.argv[2])
    delay = float(sys.argv[3]) / 1000
    in_flight = collections.deque()
    while True:
        timeout = max(0, in_flight[0][0] - time.monotonic()) if in_flight else None
        for source in select.select([one, other, sys.stdin], [], [], timeout)[0]:
            if source is sys.stdin:
                return
            frame = source.recv(1 << 17)
            in_flight.append((time.monotonic() + delay, other if source is one else one, frame))
        while in_flight and in_flight[0][0] <= time.monotonic():
            _, destination, frame = in_flight.popleft()
            # A real line loses frames too.
            with contextlib.suppress(OSError):
                destination.send(frame)


main()
