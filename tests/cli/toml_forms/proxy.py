"""proxy.py ADDRESS SERVER... passes each connection to port 8080 on to the first of these servers that accepts it."""

import asyncio
import contextlib
import sys


async def copy(reader, writer):
    with contextlib.suppress(OSError), contextlib.closing(writer):
        while data := await reader.read(65536):
            writer.write(data)


async def connect():
    for server in sys.argv[2:-1]:
        with contextlib.suppress(OSError):
            return await asyncio.open_connection(server, 8080)
    return await asyncio.open_connection(sys.argv[-1], 8080)


async def forward(reader, writer):
    with contextlib.suppress(OSError), contextlib.closing(writer):
        server_reader, server_writer = await connect()
        await asyncio.gather(copy(reader, server_writer), copy(server_reader, writer))


async def main():
    await (await asyncio.start_server(forward, sys.argv[1], 8080)).serve_forever()


asyncio.run(main())
