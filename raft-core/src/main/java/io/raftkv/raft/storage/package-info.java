/**
 * The state that a server must keep across restarts (P Figure 2, persistent state), on disk: start at {@link
 * io.raftkv.raft.internal.storage.RaftStorage}. All access to the file system passes through the small interface {@link
 * io.raftkv.raft.storage.Disk}, which the simulator replaces.
 *
 * <h2>The directory</h2>
 *
 * <table>
 * <caption>Files of a data directory</caption>
 * <tr><th>file</th><th>content</th><th>written</th></tr>
 * <tr><td>{@code LOCK}</td><td>nothing; locked while a server runs</td><td></td></tr>
 * <tr><td>{@code identity}</td><td>the owner of this data, and the format version of the directory</td> <td>as the last
 *     file of the first start, and when a later release raises the version</td></tr>
 * <tr><td>{@code vote}</td><td>current term and vote, twice</td> <td>in place, one copy after the other, each fsynced;
 *     as a new file at each start</td></tr>
 * <tr><td>{@code participants}</td><td>the servers that have taken part in the cluster, as far as this one knows, and the
 *     nonces of its bootstrap; without this file, both begin anew</td><td>as a new file when a server or a nonce is heard of
 *     for the first time, or a server was removed</td></tr>
 * <tr><td>{@code commit}</td><td>an entry that is known to be committed; optional</td><td>in place, without an fsync</td></tr>
 * <tr><td>{@code log/00000000000000000001.log}, ...</td><td>the log; a segment is named after its first index</td>
 *     <td>appended, one fsync for each batch</td></tr>
 * <tr><td>{@code log/truncation}</td><td>the first entry to be deleted, while a truncation is in progress</td>
 *     <td>once, then deleted</td></tr>
 * <tr><td>{@code log/snapshot}</td><td>the last entry that a snapshot replaces, with the configuration there; this file
 *     is missing as long as the log has its first entry</td><td>as a new file, before entries are discarded</td></tr>
 * </table>
 *
 * <p>State machines may keep their own files and directories beside these.
 *
 * <h2>What a disk may do</h2>
 *
 * Three rules protect what a server has acknowledged:
 *
 * <ol>
 *   <li><b>A new file gets its name last.</b> It is written under a temporary name and fsynced, then renamed, and then
 *       its directory is fsynced ({@link io.raftkv.raft.internal.storage.NewFile}). So a file that cannot be read under its final
 *       name has been damaged, never merely interrupted.
 *   <li><b>A sector with fsynced bytes is not written again</b>, because a drive may destroy the whole sector (up to 4
 *       KiB) that it is writing when the power fails. Each batch of the log begins at a new sector. Only {@code vote}
 *       is updated in place, and there the other copy is safe. Nothing relies on a file that has a temporary name, so
 *       the rule does not apply to it.
 *   <li><b>Bytes that can be read may not be on the disk.</b> After a failed fsync Linux marks the pages clean: they
 *       can be read, the next fsync succeeds without writing them, and the next power failure discards them. So after a
 *       failed fsync the server stops, and a start writes everything again that may have been affected, to a new file,
 *       before it relies on it.
 * </ol>
 *
 * <h2>Blocks</h2>
 *
 * All numbers are big-endian. Every file begins with a block, and so does the second copy of the vote. The first 16
 * bytes of a block are the same in all format versions, so each release can recognize a file of a later format and
 * refuse it by name.
 *
 * <table>
 * <caption>A block</caption>
 * <tr><th>bytes</th><th>content</th></tr>
 * <tr><td>0 to 7</td><td>magic number: {@code raftkv-i}, {@code -v}, {@code -t}, {@code -s}, {@code -l}, {@code
 *     -m}, {@code -p} or {@code -h}</td></tr>
 * <tr><td>8 to 11</td><td>format version of this kind of file</td></tr>
 * <tr><td>12 to 15</td><td>CRC32C of everything else in the block</td></tr>
 * <tr><td>from 16</td><td>values of 8 bytes each, then zeros, unless the next table says otherwise</td></tr>
 * </table>
 *
 * <table>
 * <caption>Blocks and their values</caption>
 * <tr><th>block</th><th>version</th><th>size</th><th>values</th></tr>
 * <tr><td>identity</td><td>2</td><td>64</td><td>cluster id, server id</td></tr>
 * <tr><td>vote, at 0 and at 4096</td><td>1</td><td>4096</td> <td>cluster id, server id, sequence number, term, voted
 *     for</td></tr>
 * <tr><td>participants</td><td>1</td><td>varies</td><td>cluster id, server id, number of servers, their ids</td></tr>
 * <tr><td>commit</td><td>1</td><td>64</td><td>cluster id, server id, index, term, proposal, current term</td></tr>
 * <tr><td>truncation</td><td>1</td><td>64</td><td>first index to be deleted</td></tr>
 * <tr><td>start of the log</td><td>1</td><td>varies</td><td>cluster id, server id, 1 or during a reset 2, index and
 *     term of the last entry that the snapshot replaces; then the configuration as in an entry</td></tr>
 * <tr><td>manifest of a {@link io.raftkv.raft.internal.storage.SnapshotInbox}</td><td>1</td><td>varies</td><td>1 or when the
 *     snapshot is complete 2, durable bytes, id, last included index; then the number of files in 4 bytes, and for each
 *     file its length in 8 bytes, the length of its name in 4, and its name</td></tr>
 * <tr><td>segment header</td><td>2</td><td>64</td><td>cluster id, server id, first index</td></tr>
 * </table>
 *
 * <h2>Segments</h2>
 *
 * A segment has one frame for each entry. Frames that were written as one batch are adjacent, each at a multiple of 8.
 * The first batch begins at byte 4096 and each later one at the next multiple of 4096, with zeros before it. In format
 * version 1 all frames are adjacent, from byte 64 on; such segments are read but not appended to.
 *
 * <table>
 * <caption>A frame</caption>
 * <tr><th>bytes</th><th>content</th><th>why</th></tr>
 * <tr><td>0 to 3</td><td>length, without padding</td><td></td></tr>
 * <tr><td>4 to 7</td><td>CRC32C of: checksum of the segment's header, offset of the frame in the file, length, and all
 *     bytes that follow this field</td> <td>includes the position, so neither a payload that looks like a frame nor a
 *     frame at a wrong place is accepted</td></tr>
 * <tr><td>8 to 15</td><td>durable index: everything up to this index had been fsynced when the frame became
 *     readable</td> <td>distinguishes a torn tail from damage, see below</td></tr>
 * <tr><td>16 to 23</td><td>term</td><td></td></tr>
 * <tr><td>24 to 31</td><td>index</td><td>a second check of the sequence</td></tr>
 * <tr><td>32</td><td>type: 1 no-op, 2 command, 3 configuration</td><td></td></tr>
 * <tr><td>33 to 40</td><td>proposer</td><td></td></tr>
 * <tr><td>41 to 48</td><td>proposal</td><td></td></tr>
 * <tr><td>from 49</td><td>payload, then zeros up to a multiple of 8</td> <td>after unreadable bytes, recovery looks for
 *     the next frame at every eighth byte</td></tr>
 * </table>
 *
 * <p>The last segment may end with zeros that were allocated in advance. Most appends then change neither the length
 * nor the blocks of the file, and an fsync writes the data only. A segment is fsynced as a whole before the next one is
 * created. If small batches have left more than half of it empty, its entries are written again without gaps, to
 * a new file that replaces it. Each step copies up to 256 KiB of the old file, with a batch or while there is none, so the
 * next segment usually begins in the meantime. A restart or a truncation before the last step leaves the old file as it is.
 *
 * <p><b>A segment ends where the next one begins</b>, even if its file has more frames. To truncate the log, the server
 * creates a segment that begins at the first deleted entry; the frames of the deleted entries stay where they are and
 * are ignored. If the last segment is small, a new file replaces it instead, without those entries.
 *
 * <h2>Recovery</h2>
 *
 * If a reset was in progress, recovery finishes it: it deletes every segment and creates an empty one. It also deletes
 * the segments that have only entries from before the start of the log. The remaining segments must begin right after
 * the entry at which the snapshot ends, or contain this entry with the same term as in the snapshot.
 *
 * <p>Then recovery reads and checks the whole log. If the frame of an entry X cannot be read:
 *
 * <ul>
 *   <li>in a segment that is not the last one, X had been fsynced: this is damage;
 *   <li>in the last segment, if any frame carries a durable index of X or more, or if the snapshot ends at X or later,
 *       X had been fsynced: this is damage;
 *   <li>otherwise X belongs to a batch whose fsync never returned. X was never acknowledged, so this is a torn tail.
 *       Recovery ends the log before X and ignores any complete frames after it. Otherwise these could reappear after a
 *       new entry has been written in place of X.
 * </ul>
 *
 * <p>Damage stops the server with a message that names file, offset and entry. One case cannot be recognized: damage to
 * the last batch that was fsynced looks like a torn batch, because no later frame vouches for it. The same holds for
 * a last segment that was cut short, however many batches it has lost. If the state machine has applied one of these entries,
 * {@link io.raftkv.raft.internal.storage.RaftStorage#recovered} notices.
 *
 * <p>Finally recovery writes a new last segment with the entries that no durable index covers. These are the entries
 * that a killed process may not have fsynced, or that a failed fsync may have lost. In the new file each frame carries
 * the index of the last one as its durable index, because none of them can be read before all are durable.
 *
 * <h2>The journal</h2>
 *
 * A host of many groups keeps a directory as above for each replica, in {@code replicas/<group>-<server>}, and one
 * {@link io.raftkv.raft.storage.Journal} for all, in {@code journal/000000000000000001.journal} and so on. A replica's
 * directory also has the file {@code epoch}: a block of 64 bytes ({@code raftkv-e}, version 1) with group id, server id
 * and epoch. {@link io.raftkv.raft.internal.storage.JournaledLog} explains it.
 *
 * <p>A file of the journal begins with a block of 64 bytes ({@code raftkv-j}, version 1): cluster id, host id, the number
 * of the file, and the number of the first file that is still needed. Each fsync adds one record, at the next multiple
 * of 4096.
 *
 * <table>
 * <caption>A record</caption>
 * <tr><th>part</th><th>content, with its bytes</th></tr>
 * <tr><td>head</td><td>CRC32C of the file's number, the record's offset and its batches (4), length of the batches
 *     (4)</td></tr>
 * <tr><td>each batch</td><td>group id (8), server id (8), epoch (8), first index (8), number of entries (4)</td></tr>
 * <tr><td>each entry</td><td>term (8), type (1), proposer (8), proposal (8), length (4), payload</td></tr>
 * </table>
 *
 * <p>Recovery copies the entries to the logs that lack them, fsyncs these, and begins a new file. Only the last record
 * of the last file may be unreadable. As in a log, damage to that record looks like a torn write.
 */
package io.raftkv.raft.storage;
