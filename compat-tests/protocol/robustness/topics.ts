/** The topics of the cases. */
/** Contains 96 MB of records. */
export const bigTopic = 'big';
export const plainTopic = 'plain';
export const compactedTopic = 'compacted';
/** The broker compresses its batches again, with lz4. */
export const recompressedTopic = 'recompressed';
/** The broker sets the timestamps of its records. */
export const logAppendTimeTopic = 'log-append-time';
/** The topic of the ordinary client. */
export const ordinaryTopic = 'ordinary-client';
