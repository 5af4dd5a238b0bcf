#pragma once

struct fuse_session;

namespace clew {

// The kernel sends no file handle with an fstat, so libfuse, which works by path, fails it for an
// open file that was removed or replaced. etcd dies of that after a snapshot. This corrects those
// responses. File handles must be descriptors. Does nothing before libfuse 3.14.
void serve_fstat_of_unlinked_files(fuse_session* mounted);

}  // namespace clew
