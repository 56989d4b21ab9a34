// The process of one member: the server, which also stops when the channel to main.ts closes. So no member remains if that is killed.

process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));
if (process.connected) await import('../../server/main.ts');
